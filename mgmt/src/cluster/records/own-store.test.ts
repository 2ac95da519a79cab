import '../../auth/account.ts'
import { expect, it } from 'vitest'
import { recordKey } from '../../testing/keys.ts'
import { concernsOwnStore } from './own-store.ts'

const put = (key: string, value: unknown) => ({ type: 'put' as const, key, value, revision: 1 })

it("changes of other hosts do not concern a host's own store", () => {
  const concerns = [
    put(recordKey('vms', 'a'), { hostId: 'alpha' }),
    put(recordKey('networks', 'a'), { hostId: 'bravo' }),
    put(recordKey('settings', 'administrator'), {}),
    put(recordKey('members', 'alpha'), {}),
    { type: 'delete' as const, key: recordKey('vms', 'b'), revision: 1 },
  ]
  const others = [
    put(recordKey('vms', 'b'), { hostId: 'bravo' }),
    put(recordKey('members', 'bravo'), {}),
    put('/limiquantix/v1/names/vms/web', 'b'),
  ]
  expect([...concerns, ...others].map(change => concernsOwnStore(change, 'alpha'))).toEqual([
    ...concerns.map(() => true),
    ...others.map(() => false),
  ])
})
