import { beforeEach, expect, it, vi } from 'vitest'
import { ExecError, exec } from '../exec.ts'
import { type OutsideOptions, runOutside } from './run-outside.ts'

vi.mock('../exec.ts', async original => ({ ...(await original<typeof import('../exec.ts')>()), exec: vi.fn() }))
const run = vi.mocked(exec)

beforeEach(() => {
  run.mockReset()
  run.mockResolvedValue({ stdout: 'done', stdoutBytes: Buffer.from('done'), stderr: '' })
})

async function argsFor([command, ...args]: [string, ...string[]], options?: OutsideOptions) {
  await runOutside(command, args, options)
  return run.mock.lastCall?.[1] ?? []
}

it('gives a tool only the requested rights, and passes its arguments unchanged', async () => {
  const args = await argsFor(['mkfs.xfs', '-L', 'a b; $(c)', '/dev/vdb'])
  expect(args).toContain('--property=CapabilityBoundingSet=')
  expect(args).toContain('--property=PrivateNetwork=yes')
  expect(args.slice(-5)).toEqual(['--', 'mkfs.xfs', '-L', 'a b; $(c)', '/dev/vdb'])

  const more = await argsFor(['x'], { capabilities: ['CAP_SYS_ADMIN', 'CAP_MKNOD'], network: true })
  expect(more).toContain('--property=CapabilityBoundingSet=CAP_SYS_ADMIN CAP_MKNOD')
  expect(more).not.toContain('--property=PrivateNetwork=yes')
})

it('lets systemd stop a tool that outlives this service', async () => {
  expect(await argsFor(['x'], { timeoutMs: 5_000 })).toContain('--property=RuntimeMaxSec=15s')
})

it('passes options and the result on, and names the tool in errors', async () => {
  const signal = new AbortController().signal
  expect((await runOutside('vgs', ['--all'], { input: 'secret', signal })).stdout).toBe('done')
  expect(run).toHaveBeenCalledExactlyOnceWith('systemd-run', expect.arrayContaining(['vgs', '--all']), {
    input: 'secret',
    workerPid: expect.any(Function),
    signal,
    env: { SYSTEMD_BUS_TIMEOUT: '120s' },
    shownAs: 'vgs --all',
  })
})

it('stops the unit of a tool that failed or was cancelled, and waits until it has ended', async () => {
  run.mockRejectedValueOnce(new ExecError({ command: 'qemu-img', reason: 'was cancelled', aborted: true }))
  const stopped = Promise.withResolvers<Awaited<ReturnType<typeof exec>>>()
  run.mockReturnValueOnce(stopped.promise)
  const told = vi.fn()
  const ended = runOutside('qemu-img', []).catch(told)
  await vi.waitFor(() => expect(run).toHaveBeenCalledTimes(2), 30_000)
  const unit = run.mock.calls[0]?.[1].find(each => each.startsWith('--unit='))?.slice('--unit='.length)
  // With a deadline, because a tool that waits for dead storage never ends.
  expect(run).toHaveBeenLastCalledWith('systemctl', ['stop', unit], { timeoutMs: expect.any(Number) })
  expect(told).not.toHaveBeenCalled()
  stopped.resolve({ stdout: '', stdoutBytes: Buffer.alloc(0), stderr: '' })
  await ended
  expect(told).toHaveBeenCalledWith(expect.objectContaining({ aborted: true }))
})
