import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { TIMES } from './failover.rules.ts'
import { createGuard } from './guard.driver.linux.ts'
import type { GuardDriver } from './guard.driver.ts'

/** The driver with a copy of the script, whose clock, reset and files of libvirt are in a directory of the test. */

const SCRIPT = new URL('../../../../rootfs-overlay/usr/lib/limiquantix/guard', import.meta.url)
const RENEWED_AT = 1_000
const deadline = RENEWED_AT * 1000 + TIMES.resetMs
let directory: string
let guard: GuardDriver
let children: ChildProcess[]
/** Lets the script do one round, this many seconds after the last renewal. */
let roundAt: (seconds: number) => Promise<void>

const started = (command: string, ...args: string[]) => {
  const child = spawn(command, args, { stdio: ['pipe', 'pipe', 'inherit'] })
  children.push(child)
  return child
}
const wasReset = () => existsSync(join(directory, 'reset'))
const isAlive = (child: ChildProcess) => child.signalCode === null && existsSync(`/proc/${child.pid}`)
const defineVm = async (name: string, pid: number | undefined) => {
  const id = newId()
  await writeFile(join(directory, 'qemu', `${name}.xml`), `<domstatus><domain>\n  <uuid>${id}</uuid>\n`)
  await writeFile(join(directory, 'qemu', `${name}.pid`), `${pid}`)
  return id
}

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lqx-guard-'))
  await mkdir(join(directory, 'qemu'))
  children = []
  guard = createGuard(directory, () => RENEWED_AT * 1000)
  const script = (await readFile(SCRIPT, 'utf8'))
    .replaceAll('/run/limiquantix', directory)
    .replaceAll('/run/libvirt', directory)
    .replaceAll('/proc/sysrq-trigger', join(directory, 'reset'))
    .replaceAll('/proc/uptime', join(directory, 'uptime'))
    .replaceAll('/dev/kmsg', join(directory, 'log'))
    .replace(/^.*modprobe.*$/m, '')
    .replaceAll(/systemd-notify.*/g, ':')
    .replace('sleep 3', 'echo done; read -r _')
  expect(script).not.toMatch(/sysrq|modprobe|\/dev\/(?!null)|\/run\//)
  await writeFile(join(directory, 'script'), script)
  await writeFile(join(directory, 'uptime'), `${RENEWED_AT}.00 0\n`)
  const shell = started('sh', join(directory, 'script'))
  const rounds = createInterface({ input: shell.stdout })[Symbol.asyncIterator]()
  await rounds.next()
  roundAt = async seconds => {
    await writeFile(join(directory, 'uptime'), `${RENEWED_AT + seconds}.50 0\n`)
    shell.stdin.write('\n')
    expect((await rounds.next()).value).toBe('done')
  }
})
afterEach(async () => {
  for (const child of children) child.kill('SIGKILL')
  await rm(directory, { recursive: true })
})

test('the next service finds the order of the last', async () => {
  expect(await guard.order()).toBeUndefined()
  const order = { deadline, vmIds: [newId(), newId()] }
  await guard.arm(order)
  expect(await createGuard(directory).order()).toEqual(order)
  await guard.arm(undefined)
  expect(await guard.order()).toBeUndefined()
})

test('without the service it kills the protected VMs, and neither other VMs nor the host', async () => {
  const [shared, local] = [started('sleep', '60'), started('sleep', '60')]
  await defineVm('local', local.pid)
  await guard.arm({ deadline, vmIds: [newId(), await defineVm('web server', shared.pid)] })
  await roundAt(59)
  expect(isAlive(shared)).toBe(true)
  await Promise.all([once(shared, 'exit'), roundAt(60)])
  await roundAt(70)
  await roundAt(300)
  expect([shared.signalCode, isAlive(local), wasReset()]).toEqual(['SIGKILL', true, false])
})

test('it resets the host when a process survives, even if libvirt has forgotten it', async () => {
  // Nobody collects the child of this process, so it stays like one that waits for its storage.
  const parent = started('sh', '-c', 'sleep 60 & echo $!; exec sleep 60')
  const pid = Number(String(await once(parent.stdout, 'data')))
  await guard.arm({ deadline, vmIds: [await defineVm('stuck', pid)] })
  await roundAt(60)
  await rm(join(directory, 'qemu', 'stuck.xml'))
  await roundAt(69)
  expect(wasReset()).toBe(false)
  await roundAt(70)
  expect(wasReset()).toBe(true)
})

test('it restarts a hung service while the next one can still renew the lease', async () => {
  const service = started('sleep', '60')
  const beatAt = (seconds: number) =>
    writeFile(join(directory, 'guard.heartbeat'), `${RENEWED_AT + seconds} ${service.pid}\n`)
  await guard.heartbeat()
  expect(await readFile(join(directory, 'guard.heartbeat'), 'utf8')).toBe(`${RENEWED_AT} ${process.pid}\n`)
  await beatAt(0)
  await guard.arm({ deadline, vmIds: [newId()] })
  await roundAt(29)
  // It only cannot reach the others.
  await beatAt(28)
  await roundAt(30)
  expect(isAlive(service)).toBe(true)
  await beatAt(9)
  await Promise.all([once(service, 'exit'), roundAt(31)])
  expect(service.signalCode).toBe('SIGKILL')
})
