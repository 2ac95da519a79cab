import { basename } from 'node:path'
import { expect, it } from 'vitest'
import { isText, linesThatMatch, repoFiles, someOf, textOf } from './files.ts'

const records = someOf(
  repoFiles().filter(path => /^adr\/\d{4}-/.test(path)),
  'decision records',
)
const numberOf = (path: string) => basename(path).slice(0, 4)

it('each record states a decision that holds, and none amends another', () => {
  expect(records.filter(path => !/^# .+\n\nStatus: accepted\.\n\n/.test(textOf(path)))).toEqual([])
  const amendment = /\b(amend(s|ed by)|supersede(s|d by)|narrow(s|ed by)|replace(s|d by)) \[?ADR\b/i
  expect(linesThatMatch(records, amendment)).toEqual([])
})

it('no two records have the same number', () => {
  const numbers = records.map(numberOf)
  expect(numbers).toEqual([...new Set(numbers)])
})

it('the index lists each record once, with its title, under a topic', () => {
  const expected = records.map(
    path => `| [${numberOf(path)}](${basename(path)}) | ${/^# (.+)/.exec(textOf(path))?.[1]} |`,
  )
  const topics = textOf('adr/README.md').split(/^## /m).slice(1)
  const listed = topics.flatMap(topic => topic.split('\n').filter(line => line.startsWith('| [')))
  expect(listed.sort()).toEqual(expected)
})

it('each reference to a record names one that exists', () => {
  const numbers = new Set(records.map(path => Number(numberOf(path))))
  // A reference may be wrapped, also within a comment.
  const reference = /\b(?:adr\/|ADR[\s*/#]+)(\d+)/g
  const references = repoFiles()
    .filter(isText)
    .flatMap(path => [...textOf(path).matchAll(reference)].map(([, number]) => ({ path, number: Number(number) })))
  expect(references).not.toEqual([])
  expect(references.filter(({ number }) => !numbers.has(number))).toEqual([])
})
