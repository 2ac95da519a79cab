import { expect, it, vi } from 'vitest'
import { runOutside } from '../systemd/run-outside.ts'
import { discover } from './iscsiadm.ts'

vi.mock('../systemd/run-outside.ts')
vi.mock('../systemd/systemctl.ts')

it('discovers targets with the capability without which the kernel hides its transports', async () => {
  vi.mocked(runOutside).mockResolvedValue({ stdout: '', stdoutBytes: Buffer.alloc(0), stderr: '' })
  await discover({ address: '192.0.2.5', port: 3260 }, undefined, new AbortController().signal)
  expect(vi.mocked(runOutside).mock.lastCall?.[2]?.capabilities).toContain('CAP_SYS_ADMIN')
})
