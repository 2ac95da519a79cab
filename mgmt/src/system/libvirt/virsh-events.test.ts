import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { expect, test, vi } from 'vitest'
import { start } from '../exec.ts'
import { virshEvents } from './virsh-events.ts'

vi.mock('../exec.ts')

test('notices that virsh has ended while the reader was busy', async () => {
  const virsh = spawn('cat')
  vi.mocked(start).mockReturnValueOnce(virsh)
  const events = virshEvents('test:///default', new AbortController().signal)
  expect((await events.next()).value).toBe('connected')
  virsh.stdin.end()
  await once(virsh, 'close')
  expect((await events.next()).done).toBe(true)
})

test('reports why virsh could not connect', async () => {
  const virsh = spawn('cat')
  vi.mocked(start).mockReturnValueOnce(virsh)
  const first = virshEvents('test:///default', new AbortController().signal).next()
  virsh.stderr.emit('data', 'error: failed to connect to the hypervisor\n')
  virsh.emit('close')
  virsh.stdin.end()
  await expect(first).rejects.toThrow('failed to connect to the hypervisor')
})
