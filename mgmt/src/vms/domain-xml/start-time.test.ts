import { expect, test } from 'vitest'
import { parseDomain } from './parse.ts'
import { METADATA_NAMESPACE } from './spec.ts'
import { withoutStartTime } from './start.ts'

const MIGRATED = `<domain><metadata>
  <lqx:vm xmlns:lqx="${METADATA_NAMESPACE}"/>
  <lqxrun:started xmlns:lqxrun="https://limiquantix.org/xmlns/run/1" at="1700000000000"/>
</metadata></domain>`

test('a migrated VM has its start time, which a revert to its saved memory does not inherit', () => {
  expect(parseDomain(MIGRATED)).toMatchObject({ managed: true, startedAt: 1_700_000_000_000 })
  expect(parseDomain(withoutStartTime(MIGRATED))).toMatchObject({ managed: true, startedAt: undefined })
})
