import { expect, it } from 'vitest'
import { parseCpuModes, parseInterfaceCounters, parsePressure, parseSwap } from './device-counters.parse.ts'
import { parseDiskCounters } from './proc.parse.ts'

it('reads each counter from its column, in bytes and seconds', () => {
  expect(parseCpuModes('cpu  1 2 3 4 550 6 7 8 0 0\ncpu0 1 1 1 1 1\n')).toContainEqual({ mode: 'iowait', seconds: 5.5 })
  expect(parseDiskCounters('   8  0 sda 1 9 2 3000 4 9 8 6000 9 7000 9\n   8  1 sda1 1 9 2 3 4 9 8 6 9 7 9\n')).toEqual(
    [
      {
        device: 'sda',
        reads: 1,
        readBytes: 1024,
        readSeconds: 3,
        writes: 4,
        writtenBytes: 4096,
        writeSeconds: 6,
        busySeconds: 7,
      },
    ],
  )
  expect(parseInterfaceCounters(' face |bytes packets\n  eno1:1 9 2 3 9 9 9 9  4 9 5 6 9 9 9 9\n')).toEqual([
    { device: 'eno1', rxBytes: 1, rxErrors: 2, rxDrops: 3, txBytes: 4, txErrors: 5, txDrops: 6 },
  ])
  expect(parsePressure('some avg10=0.00 avg60=0.00 avg300=0.00 total=1500000\n')).toEqual([
    { tasks: 'some', seconds: 1.5 },
  ])
  expect(parseSwap('SwapTotal:  4 kB\nSwapFree:   3 kB\n')).toEqual({ sizeBytes: 4096, usedBytes: 1024 })
})
