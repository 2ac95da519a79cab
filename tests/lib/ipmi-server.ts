import { execFileSync, spawn } from 'node:child_process'
import { constants, mkdirSync, openSync, renameSync, writeFileSync } from 'node:fs'
import { Socket } from 'node:net'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { ControlledServer } from '../../mgmt/src/testing/redfish-server.ts'
import { inRepo } from './paths.ts'
import { until } from './wait.ts'

const REFRESH_MS = 50

/** Downloads the simulator unless it is cached, and returns its directory. */
export const fetchIpmiSimulator = () =>
  execFileSync(inRepo('scripts/unpack-package.sh'), ['openipmi'], { encoding: 'utf8' }).trim()

/** OpenIPMI's `ipmi_sim` as the BMC of a server, on a UDP port of the loopback interface. The password has no spaces. */
export async function startIpmiServer(options: {
  directory: string
  port: number
  server: ControlledServer
  user: string
  password: string
}): Promise<Disposable> {
  const { directory, port, server, user, password } = options
  const at = (name: string) => join(directory, name)
  mkdirSync(at('state'), { recursive: true })

  // The simulator runs a program with `get power` or `set power 0`, and waits for it.
  const control = `#!/bin/sh\nif [ "$1" = get ]; then cat '${at('power')}'; else echo "$2 $3" >'${at('commands')}'; fi\n`
  writeFileSync(at('control'), control, { mode: 0o755 })
  execFileSync('mkfifo', [at('commands')])
  const pipe = new Socket({ fd: openSync(at('commands'), constants.O_RDWR | constants.O_NONBLOCK), writable: false })
  createInterface(pipe).on('line', line => {
    if (line.startsWith('power ')) server.setPower(line === 'power 1' ? 'on' : 'off')
  })
  const refresh = () => {
    writeFileSync(at('power.new'), `power:${server.powerState() === 'Off' ? 0 : 1}\n`)
    renameSync(at('power.new'), at('power'))
  }
  refresh()
  const timer = setInterval(refresh, REFRESH_MS)

  // IPMI sends the least significant byte first.
  const guid = Buffer.from(server.uuid.replaceAll('-', ''), 'hex').reverse().toString('hex')
  const levels = ['callback', 'user', 'operator', 'admin'].map(level => `allowed_auths_${level} md5`)
  const lan = ['startlan 1', `addr 127.0.0.1 ${port}`, 'priv_limit admin', ...levels, `guid ${guid}`, 'endlan']
  const rest = [`chassis_control "${at('control')}"`, `user 2 true "${user}" "${password}" operator 10`]
  writeFileSync(at('lan.conf'), ['name "bmc"', 'set_working_mc 0x20', ...lan, ...rest, ''].join('\n'))
  writeFileSync(at('bmc.emu'), 'mc_setbmc 0x20\nmc_add 0x20 0 no-device-sdrs 1 1 0 0x80 0 0\nmc_enable 0x20\n')

  const root = fetchIpmiSimulator()
  const args = ['-c', at('lan.conf'), '-f', at('bmc.emu'), '-s', at('state'), '-n']
  const env = { ...process.env, LD_LIBRARY_PATH: join(root, 'usr/lib/x86_64-linux-gnu') }
  const child = spawn(join(root, 'usr/bin/ipmi_sim'), args, { env, stdio: ['ignore', 'ignore', 'inherit'] })
  const listens = () => execFileSync('ss', ['-Hlun', `sport = :${port}`], { encoding: 'utf8' }) !== ''
  await until('ipmi_sim listens', listens, { deadlineMs: 60_000 })
  return {
    [Symbol.dispose]() {
      clearInterval(timer)
      pipe.destroy()
      child.kill('SIGKILL')
    },
  }
}
