import { expect, it } from 'vitest'
import { parseDelta } from './thin-delta.parse.ts'

const delta = (runs: string) => `<superblock uuid="" time="1" transaction="2" data_block_size="128" nr_data_blocks="0">
  <diff left="1" right="2">${runs}
  </diff>
</superblock>`

it('counts overwritten, discarded and newly written blocks as changed', () => {
  const runs = ['same', 'different', 'left_only', 'right_only'].map(
    (kind, at) => `\n    <${kind} begin="${2 * at}" length="2"/>`,
  )
  expect(parseDelta(delta(runs.join('')))).toEqual([1, 2, 3].map(at => ({ offset: at * 2 ** 17, length: 2 ** 17 })))
  expect(parseDelta(delta(''))).toEqual([])
})

it.each(['', delta('').slice(0, -14), delta('<moved begin="0" length="1"/>')])('never takes %j for no changes', xml => {
  expect(() => parseDelta(xml)).toThrow('thin_delta')
})
