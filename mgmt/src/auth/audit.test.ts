import { expect, it } from 'vitest'
import { openHostDatabase } from '../core/store/host-database.ts'
import { auditStore } from './audit.ts'

it('a long log is pruned by a step with each record, and its busiest caller loses most', () => {
  const db = openHostDatabase(':memory:')
  db.exec(`WITH RECURSIVE numbers (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM numbers WHERE n < 45000)
    INSERT INTO audit (at, who, origin, action, target, outcome, status, request_id)
    SELECT '2026-01-01T00:00:00.000Z', iif(n % 100, 'script', 'ada'), '', 'vm.start', 'vms', 'ok', 200, '' FROM numbers`)
  const audit = auditStore(db, Date.now, { keepRecords: 45_000 })
  const record = () =>
    audit.record({
      who: 'script',
      from: '',
      action: 'vm.start',
      target: 'vms',
      outcome: 'ok',
      status: 200,
      requestId: '',
    })
  for (let count = 0; count < 1_002; count++) record()
  expect(audit.count()).toBe(46_002)
  for (let count = 0; count < 10; count++) record()
  expect(audit.count()).toBeLessThan(45_020)
  expect(db.prepare("SELECT count(*) FROM audit WHERE who = 'ada'").pluck().get()).toBe(450)
  db.close()
})
