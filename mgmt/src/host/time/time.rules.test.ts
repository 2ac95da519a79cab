import { expect, it } from 'vitest'
import { syncProblem } from './time.rules.ts'

const good = { synchronised: true, rootDistance: 10.5 }

it('reports the problem of every time server, unless one is usable', () => {
  expect(syncProblem([])).toBeNull()
  expect(syncProblem([['dc.example', good]])).toBeNull()
  expect(syncProblem([['a', 'silent']])).toBe('a does not respond on UDP port 123.')
  expect(syncProblem([['a', 'unknown-name']])).toContain('The name a cannot be resolved.')
  expect(syncProblem([['a', { ...good, synchronised: false }]])).toContain('is not synchronised itself')
  expect(syncProblem([['a', { ...good, rootDistance: 20 }]])).toContain('wrong by 20 s')
  const both = syncProblem([
    ['a', 'silent'],
    ['b', 'silent'],
  ])
  expect(both).toMatch(/^a .* b /)
  const oneIsGood = syncProblem([
    ['a', 'silent'],
    ['b', good],
  ])
  expect(oneIsGood).toBeNull()
})
