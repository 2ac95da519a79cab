import { expect, it, vi } from 'vitest'
import { failureLog } from './failure-log.ts'

it('logs the first failure in a row of each subject', async () => {
  const warn = vi.fn()
  const logged = failureLog({ warn }, 'failed')
  const fail = (subject: string, reason: string) => logged(subject, Promise.reject(reason))
  await fail('san', 'first')
  await fail('san', 'repeated')
  await fail('data', 'elsewhere')
  await logged('san', Promise.resolve())
  await fail('san', 'again')
  expect(warn.mock.calls.map(([{ err }]) => err)).toEqual(['first', 'elsewhere', 'again'])
})
