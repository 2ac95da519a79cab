import { expect, it } from 'vitest'
import { optionRomsIn, parseEventLog } from './tpm-event-log.parse.ts'

const numbers = (...values: number[]) => Buffer.from(Uint32Array.from(values).buffer)
const hex = (text: string) => Buffer.from(text, 'hex')

/** Announces SHA-256 as the only algorithm. */
const SPEC = Buffer.concat([Buffer.from('Spec ID Event03\0'), numbers(0, 0, 1), hex('0b00200000')])
const HEADER = Buffer.concat([numbers(0, 3), Buffer.alloc(20), numbers(SPEC.length), SPEC])

function imageLoad(pcr: number, type: number, path: string): Buffer {
  const data = Buffer.concat([Buffer.alloc(32), hex(path)])
  return Buffer.concat([numbers(pcr, type, 1), hex('0b00'), Buffer.alloc(32), numbers(data.length), data])
}

/** As OVMF logged the ROM of an e1000e. */
const CARD = '02010c00d041030a00000000010106000006040818000000000000aa010000000000ff690200000000007fff0400'
const driver = (path: string) => imageLoad(2, 0x80000004, path)
const romsIn = (...events: Buffer[]) => optionRomsIn(parseEventLog(Buffer.concat([HEADER, ...events])))

it('names each device with an option ROM once, also one without a path', () => {
  expect(romsIn(driver(CARD), driver(CARD), driver(''))).toEqual(['PciRoot(0x0)/Pci(0x6,0x0)', 'unknown device'])
})

it("ignores boot loaders and the firmware's own drivers", () => {
  expect(romsIn(imageLoad(4, 0x80000003, CARD), driver(`04061400${'00'.repeat(16)}7fff0400`))).toEqual([])
})

it('does not take a truncated or empty log for one without option ROMs', () => {
  expect(() => romsIn(driver(CARD).subarray(0, -1))).toThrow('damaged')
  expect(() => parseEventLog(Buffer.alloc(0))).toThrow('not the event log')
})
