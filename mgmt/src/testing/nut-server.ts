import { globSync } from 'node:fs'
import { mkdtemp, rm } from 'node:fs/promises'
import { connect } from 'node:net'
import { tmpdir, userInfo } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { pollUntil } from '../core/lib/retry.ts'
import { exec } from '../system/exec.ts'
import { replaceFile } from '../system/files/files.ts'
import { unpacked } from './debian-tools.ts'
import { freePort } from './ports.ts'

/** With every character that the protocol has to escape. */
export const NUT_LOGIN = { user: 'hosts', password: 'a "b" #c\\d' }
const USERS = '[hosts]\npassword = "a \\"b\\" \\#c\\\\d"\nupsmon secondary\n[nas]\npassword = nas\nupsmon primary\n'
const LIFETIME_MS = 3_600_000

/** Debian's upsd on the loopback interface, with the dummy driver as a UPS named `rack`. */
export async function startNutServer() {
  const root = await unpacked('nut-server.sh')
  const directory = await mkdtemp(join(tmpdir(), 'lqx-nut-'))
  const port = await freePort()
  const write = (name: string, content: string) => replaceFile(join(directory, name), content, 0o600)
  const ask = (...commands: string[]) => {
    const socket = connect(port, '127.0.0.1')
    socket.write([...commands, 'LOGOUT', ''].join('\n'))
    return text(socket)
  }
  /** The driver reads this file again every second. */
  const report = (status: string, charge: number) =>
    write(
      'rack.seq',
      `battery.charge: ${charge}\nbattery.runtime: ${charge * 18}\nups.load: 35\nups.status: ${status}\n`,
    )

  await report('OL', 100)
  await write('ups.conf', 'pollinterval = 1\n[rack]\ndriver = dummy-ups\nport = rack.seq\n')
  await write('upsd.conf', `LISTEN 127.0.0.1 ${port}\nMAXAGE 120\nMAXCONN 64\n`)
  await write('upsd.users', USERS)
  const stopping = new AbortController()
  const env = {
    NUT_CONFPATH: directory,
    NUT_STATEPATH: directory,
    NUT_ALTPIDPATH: directory,
    LD_LIBRARY_PATH: globSync(`${root}/{,usr/}lib/x86_64-linux-gnu`).join(':'),
  }
  const errors: unknown[] = []
  const run = (name: string, ...args: string[]) => {
    const [program = name] = globSync(`${root}/{lib,usr/lib,usr/libexec}/nut/${name}`)
    const options = { env, signal: stopping.signal, timeoutMs: LIFETIME_MS }
    return exec(program, ['-F', '-u', userInfo().username, ...args], options).catch(error => errors.push(error))
  }
  const programs = [run('dummy-ups', '-a', 'rack'), run('upsd')]
  const stop = async () => {
    stopping.abort()
    await Promise.all(programs)
    await rm(directory, { recursive: true })
  }

  const isReady = async () =>
    errors.length > 0 || (await ask('GET VAR rack ups.status').catch(() => '')).includes('"OL"')
  if (!(await pollUntil(isReady, { everyMs: 200, forMs: 120_000 })) || errors.length > 0) {
    await stop()
    throw new Error(`the NUT server did not start: ${errors.join('\n')}`)
  }
  return {
    port,
    report,
    stop,
    logins: async () => Number(/NUMLOGINS rack (\d+)/.exec(await ask('GET NUMLOGINS rack'))?.[1]),
    /** As the primary does before it cuts the power. */
    forceShutdown: () => ask('USERNAME nas', 'PASSWORD nas', 'FSD rack'),
  }
}
export type NutServer = Awaited<ReturnType<typeof startNutServer>>
