import { expect, it, vi } from 'vitest'
import { ExecError, exec } from '../exec.ts'
import { listImages } from './rbd.ts'

vi.mock('../exec.ts', async original => ({ ...(await original<object>()), exec: vi.fn() }))

const POOL = { configFile: 'ceph.conf', user: 'host', pool: 'vms' }
const failure = (fields: object) => new ExecError({ command: 'rbd du', reason: 'failed', ...fields })

it('lists the images again when rbd has aborted, but not when Ceph is silent', async () => {
  const images = [{ name: 'disk', provisioned_size: 8, used_size: 4 }]
  vi.mocked(exec)
    .mockRejectedValueOnce(failure({ signalName: 'SIGABRT' }))
    .mockResolvedValueOnce({ stdout: JSON.stringify({ images }), stdoutBytes: Buffer.alloc(0), stderr: '' })
    .mockRejectedValue(failure({ timedOut: true }))
  expect(await listImages(POOL)).toMatchObject([{ name: 'disk', allocatedBytes: 4 }])
  await expect(listImages(POOL)).rejects.toMatchObject({ timedOut: true })
  expect(exec).toHaveBeenCalledTimes(3)
})
