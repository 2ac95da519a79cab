import { expect, test } from 'vitest'
import { burstProblem } from './hardware.rules.ts'

test('a burst has a limit that is not below the sustained one: otherwise a VM would not start', () => {
  for (const limits of [{}, { iops: 500 }, { iops: 500, burstIops: 500 }, { mibPerSecond: 5, burstMibPerSecond: 50 }])
    expect(burstProblem(limits)).toBeUndefined()
  for (const limits of [{ burstIops: 500 }, { iops: 500, burstIops: 100 }, { mibPerSecond: 5, burstMibPerSecond: 4 }])
    expect(burstProblem(limits)).toContain('needs a limit')
})
