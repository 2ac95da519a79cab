import { expect, it, vi } from 'vitest'
import { ExecError, exec } from '../exec.ts'
import { areSafeToDestroy } from './ceph.ts'

vi.mock('../exec.ts', async original => ({ ...(await original()), exec: vi.fn() }))

const askWith = (exitCode: number) => {
  vi.mocked(exec).mockRejectedValueOnce(new ExecError({ command: 'ceph', reason: 'failed', exitCode }))
  return areSafeToDestroy({ configFile: 'ceph.conf' }, ['0'])
}

it('a disk is not safe to destroy yet while Ceph needs it, cannot tell, or does not respond', async () => {
  const [busy, again, timedOut, denied] = [16, 11, 110, 13]
  for (const number of [busy, again, timedOut]) expect(await askWith(number)).toBe(false)
  await expect(askWith(denied)).rejects.toThrow('failed')
})
