import { readFileSync } from 'node:fs'
import type { Command } from 'commander'
import { afterAll, expect, it, vi } from 'vitest'
import { inRepo } from '../../tests/lib/paths.ts'
import { operationsOf } from '../commands/openapi.ts'
import { buildInfo } from './bundle.ts'
import { COMMON, SECTIONS, SUBGROUPS } from './groups.ts'
import { DAILY } from './help/daily.ts'
import { nameOf } from './help/describe.ts'
import { VERDICTS } from './verdicts.ts'

vi.stubGlobal('LQX_BUILD', buildInfo(inRepo('.')))
afterAll(() => void vi.unstubAllGlobals())
const { programFor } = await import('./program.ts')

const below = (parent: Command): Command[] => parent.commands.flatMap(each => [each, ...below(each)])
const root = await programFor(['--help', ...Object.values(SECTIONS).flatMap(Object.keys)])
const all = below(root)

it('every top-level command has a heading; add it to SECTIONS in groups.ts', () => {
  expect(root.commands.filter(each => !each.helpGroup()).map(nameOf)).toEqual([])
})

it('the first page of the help fits a screen of 80 by 24', () => {
  const lines = root.helpInformation().trimEnd().split('\n')
  expect(lines.length).toBeLessThan(24)
  expect(lines.filter(line => line.length > 80)).toEqual([])
  for (const name of [...COMMON, '--help-all']) expect(lines.join('\n')).toContain(`\n  ${name} `)
})

it('every command and group has a description; add it to SUBGROUPS in groups.ts', () => {
  expect(all.filter(each => !each.description()).map(nameOf)).toEqual([])
})

it('only commands that exist are described', () => {
  expect(all.map(nameOf)).toEqual(expect.arrayContaining(Object.keys({ ...SUBGROUPS, ...DAILY })))
})

it('every test that responds with its result has a verdict; add it to verdicts.ts', () => {
  const tests = operationsOf(JSON.parse(readFileSync(inRepo('mgmt/openapi.json'), 'utf8'))).filter(
    ({ path, responses }) => /\/actions\/(test|check)$/.test(path) && responses[200],
  )
  expect(tests.map(({ operationId }) => operationId).filter(id => !VERDICTS[id])).toEqual([])
})

it.each(Object.entries(DAILY))('lqx %s has a short help, and accepts its examples', async (name, daily) => {
  for (const example of daily.examples) {
    const args = `${name} ${example.replace(/ <.*/, '')}`.match(/"[^"]*"|\S+/g) ?? []
    const program = await programFor(args)
    const action = vi.fn()
    const command = below(program).find(each => nameOf(each) === name)
    const help = command?.action(action).helpInformation() ?? ''
    await program.parseAsync(args, { from: 'user' })
    expect(action).toHaveBeenCalledOnce()
    expect(help.split('\n').length).toBeLessThan(26)
    expect(help).not.toMatch(/\bnull\b|absent|`/)
    for (const flag of Object.keys(daily.options ?? {})) expect(help).toContain(` --${flag} `)
  }
})
