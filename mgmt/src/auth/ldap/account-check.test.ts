import { pino } from 'pino'
import { expect, test } from 'vitest'
import { createEventHub } from '../../core/events/index.ts'
import { createWorkers } from '../../core/workers/runner.ts'
import { isDisabled } from './account.rules.ts'
import { accountCheck } from './account-check.ts'

test.each<[Record<string, string>, boolean]>([
  [{}, false],
  [{ userAccountControl: '512', accountExpires: '9223372036854775807' }, false],
  [{ userAccountControl: '66048', accountExpires: '0' }, false],
  [{ userAccountControl: '66050' }, true],
  [{ accountExpires: '133801632000000000' }, true],
  [{ accountExpires: '134116992000000000' }, false],
  [{ nsAccountLock: 'TRUE' }, true],
  [{ pwdAccountLockedTime: '000001010000Z' }, true],
  [{ pwdAccountLockedTime: '20250531120000Z' }, false],
])('in June 2025, an account with %j is disabled: %s', (entry, expected) => {
  expect(isDisabled(attribute => entry[attribute], Date.UTC(2025, 5, 1))).toBe(expected)
})

test('accounts are overdue after a day without a response of the directory, until the next one', async () => {
  const workers = createWorkers(createEventHub(), pino({ level: 'silent' }))
  let [hours, attempts, isDown] = [0, 0, true]
  const refresh = async () => {
    attempts++
    if (isDown) throw new Error('no route to host')
  }
  const ldap = { isOn: () => true, onChange() {}, refresh }
  const check = accountCheck(
    workers,
    ldap,
    () => ['grace'],
    () => hours * 3_600_000,
  )
  hours = 23
  check.start()
  await expect.poll(() => attempts).toBe(1)
  expect(check.isOverdue()).toBe(false)
  hours = 25
  expect(check.isOverdue()).toBe(true)
  isDown = false
  check.start()
  await expect.poll(check.isOverdue).toBe(false)
  await workers.close()
})
