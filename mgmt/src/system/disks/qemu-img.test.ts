import { expect, it, vi } from 'vitest'
import { ExecError, exec, STALL_MS } from '../exec.ts'
import { convertToQcow2, createQcow2, measure, parsePercent, resize } from './qemu-img.ts'

vi.mock('../exec.ts', { spy: true })

it('reads the last percentage in a piece of output', () => {
  expect(parsePercent('    (0.00/100%)\r    (12.34/100%)\r')).toBe(12.34)
  expect(parsePercent('    (100.00/100%)\n')).toBe(100)
  expect(parsePercent('(1')).toBeUndefined()
})

it('has more time to measure a larger disk', async () => {
  const stdout = JSON.stringify({ required: 7, format: 'vmdk', 'virtual-size': 2 ** 42, 'actual-size': 5 })
  vi.mocked(exec).mockResolvedValue({ stdout, stdoutBytes: Buffer.from(stdout), stderr: '' })
  const { signal } = new AbortController()
  expect(await measure({ path: '/x', format: 'vmdk' }, signal)).toEqual({ virtualSizeBytes: 2 ** 42, neededBytes: 7 })
  expect(vi.mocked(exec).mock.lastCall).toEqual([
    'prlimit',
    expect.arrayContaining(['--cpu=180']),
    { signal, stallMs: STALL_MS },
  ])
})

it.each([
  ['falloc', undefined],
  ['falloc', 'No space left on device'],
  ['full', 'Operation not supported'],
])('allocates thick disks with %s when the file system reports: %s', async (mode, failure) => {
  const modes: (string | undefined)[] = []
  vi.mocked(exec).mockImplementation(async (command, args) => {
    if (command !== 'fallocate') modes.push(/preallocation=(\w+)/.exec(args.join(' '))?.[1])
    else if (failure) throw new ExecError({ command, reason: 'exit code 1', stderr: `fallocate failed: ${failure}` })
    return { stdout: '', stdoutBytes: Buffer.alloc(0), stderr: '' }
  })
  const [{ signal }, path, thick] = [new AbortController(), import.meta.dirname, { isThick: true }]
  await createQcow2(path, 512, signal, thick)
  await convertToQcow2({ path: '/x', format: 'raw', virtualSizeBytes: 512 }, path, () => {}, signal, thick)
  await resize(path, 'qcow2', 1024, undefined, thick)
  expect(modes).toEqual([mode, mode, mode])
})
