import { expect, it } from 'vitest'
import { cpuTimeMs } from '../../testing/cpu-time.ts'
import { frameReply } from './virsh-frame.ts'

const PROMPT = 'virsh # '

it('finds a reply of 10 MB, which guests can forge, without delaying the service', () => {
  const { begin, end, read } = frameReply('1')
  const piece = 'x'.repeat(64 * 1024)
  let stdout = `${PROMPT}echo ${begin}; list\nbegin1\n`
  const startedAt = cpuTimeMs()
  for (let pieces = 0; pieces < 160; pieces++) {
    stdout += piece
    expect(read(stdout, '', PROMPT)).toBeUndefined()
  }
  // Each search through the complete reply takes 30 ms.
  expect(cpuTimeMs() - startedAt).toBeLessThan(1000)
  stdout += `\n${PROMPT}echo ${end}\nend1\n`
  expect(read(stdout, 'error: end1\n', PROMPT)?.stdout.trim()).toHaveLength(160 * piece.length)
})
