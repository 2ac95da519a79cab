import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { type AnswerPlaces, findAnswers } from './answers-source.ts'

let medium: string
beforeEach(() => {
  medium = mkdtempSync(join(tmpdir(), 'answers-'))
  writeFileSync(join(medium, 'answers.yaml'), 'version: 1\n')
  writeFileSync(join(medium, 'host-1.yaml'), 'version: 1\nhostName: host-1\n')
})
afterEach(() => rmSync(medium, { recursive: true }))

/** Looks for answer files on a machine whose medium appears after this number of milliseconds. */
async function look(commandLine: string, thereAfterMs: number) {
  const said: string[] = []
  let clock = 0
  let types: unknown
  const places: AnswerPlaces = {
    commandLine: async () => commandLine,
    async appears(_device, withinMs) {
      clock = Math.min(clock + withinMs, Math.max(clock, thereAfterMs))
      return clock >= thereAfterMs
    },
    mounted(_device, options, use) {
      types = options.type
      return use(medium)
    },
  }
  const found = await findAnswers(text => said.push(text), places).catch((error: Error) => error.message)
  return { found, said, clock, types }
}

it('uses the default file of a medium, and soon continues without one', async () => {
  expect((await look('quiet', 4_000)).found).toEqual({
    text: 'version: 1\n',
    from: 'answers.yaml on the medium LQX-ANSWERS',
  })
  expect(await look('quiet', 50_000)).toEqual({ found: undefined, said: [], clock: 5_000 })
})

it('reads USB drives and discs', async () => {
  expect((await look('quiet', 0)).types).toEqual(['vfat', 'iso9660'])
})

it('waits longer for a medium whose file is named, and says so', async () => {
  const { found, said } = await look('quiet limiquantix.answers=/host-1.yaml', 50_000)
  expect(found).toMatchObject({ text: expect.stringContaining('hostName: host-1') })
  expect(said).toEqual([expect.stringContaining('Waiting up to a minute for the medium LQX-ANSWERS')])
  expect((await look('limiquantix.answers=/host-1.yaml', 90_000)).found).toContain('there is no medium')
})

it('names the file that a medium lacks', async () => {
  expect((await look('limiquantix.answers=/host-2.yaml', 0)).found).toContain('no readable file /host-2.yaml')
})
