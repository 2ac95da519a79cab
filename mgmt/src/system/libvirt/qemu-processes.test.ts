import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  closeSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { qemuProcesses } from './qemu-processes.ts'

/** Real processes of the test, with libvirt's files and the kernel's lists of requests in a directory. */

let directory: string
let children: ChildProcess[]
const write = (path: string, text: string) => {
  mkdirSync(dirname(join(directory, path)), { recursive: true })
  writeFileSync(join(directory, path), text)
}
const open = (proc = '/proc') =>
  qemuProcesses({
    domains: join(directory, 'qemu'),
    proc,
    sys: join(directory, 'sys'),
    pools: join(directory, 'pools'),
  })
const stateOf = ({ pid }: ChildProcess) => /\) (\S)/.exec(readFileSync(`/proc/${pid}/stat`, 'utf8'))?.[1]

async function startVm(vmId: string, program = 'qemu-system', disk?: number): Promise<ChildProcess> {
  const path = join(directory, `${program}-${vmId}`)
  symlinkSync('/bin/sleep', path)
  const child = spawn(path, ['600'], { argv0: 'sleep', stdio: ['ignore', 'ignore', 'ignore', disk ?? 'ignore'] })
  children.push(child)
  await once(child, 'spawn')
  write(`qemu/my ${vmId}.xml`, `<domstatus><domain>\n  <uuid>${vmId}</uuid>\n`)
  write(`qemu/my ${vmId}.pid`, `${child.pid}`)
  return child
}

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'lqx-qemu-'))
  children = []
})
afterEach(() => {
  for (const child of children) child.kill('SIGKILL')
  rmSync(directory, { recursive: true })
})

test('pauses, resumes and kills only the VMs that it is given', async () => {
  const [vm, other] = [await startVm('a'), await startVm('b')]
  const processes = open()
  processes.kill(['a'])
  await expect.poll(() => processes.pause(['a'])).toBe(true)
  expect([stateOf(vm), stateOf(other) === 'T']).toEqual(['T', false])
  processes.resume(['a'])
  await expect.poll(() => stateOf(vm)).toBe('S')
  await expect.poll(() => processes.pause(['a'])).toBe(true)
  // libvirt may forget it.
  rmSync(join(directory, 'qemu/my a.pid'))
  processes.kill(['a'])
  await expect.poll(() => processes.hasAny(['a'])).toBe(false)
  await expect.poll(() => vm.signalCode).toBe('SIGKILL')
  expect(processes.hasAny(['b'])).toBe(true)
})

test('reports a paused VM whose disk was touched', async () => {
  write('pools/disk', '')
  const disk = openSync(join(directory, 'pools/disk'), 'r')
  await startVm('a', undefined, disk).finally(() => closeSync(disk))
  const processes = open()
  await expect.poll(() => processes.pause(['a'])).toBe(true)
  expect([await processes.modified(['a']), await processes.modified(['a'])]).toEqual([[], []])
  utimesSync(join(directory, 'pools/disk'), 1, 1)
  expect(await processes.modified(['a'])).toEqual(['a'])
})

test('leaves another program alone that has the process id of a VM', async () => {
  await startVm('a', 'other')
  expect(open().hasAny(['a'])).toBe(false)
})

test('a VM on NFS is at rest when the requests from before its pause are complete', async () => {
  const { pid } = await startVm('a')
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8').replace(/\) \S/, ') T')
  write(`proc/${pid}/stat`, stat)
  cpSync(join(directory, `proc/${pid}/stat`), join(directory, `proc/${pid}/task/${pid}/stat`))
  write(`proc/${pid}/mountinfo`, '90 30 0:50 / /run/pools/nas rw shared:5 - nfs4 nas:/vms rw,vers=4.2\n')
  const processes = open(join(directory, 'proc'))
  expect(processes.pause(['a']), 'a process without files is exiting').toBe(false)
  mkdirSync(join(directory, `proc/${pid}/fd`))
  symlinkSync('/run/pools/nas/disk.qcow2', join(directory, `proc/${pid}/fd/9`))
  expect(() => processes.pause(['a']), 'without the list of the kernel, nothing is known').toThrow('ENOENT')

  const isAtRestWith = (...tasks: string[]) => {
    const lines = tasks.map(task => `${task} 4001      0 0x1 0x2    60000 nfs_pgio_common_ops nfsv4 WRITE a:x q:y\n`)
    write('sys/kernel/debug/sunrpc/rpc_clnt/1/tasks', lines.join(''))
    return processes.pause(['a'])
  }
  expect([isAtRestWith('   17', '51234'), isAtRestWith('51234', '   18'), isAtRestWith('   18')]).toEqual([
    false,
    false,
    true,
  ])
})
