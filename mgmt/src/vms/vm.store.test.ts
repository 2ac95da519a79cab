import { expect, it } from 'vitest'
import { newId } from '../core/lib/id.ts'
import { testCore } from '../testing/core.ts'
import { vmRecords } from './vm.store.ts'

it('a VM is not reported as deleted before the records are read', async () => {
  const core = testCore()
  const records = vmRecords(core)
  const id = newId()
  expect(() => records.known(id)).toThrow('still reading its VMs')
  const closing = new AbortController()
  await records.load(closing.signal)
  expect(() => records.known(id)).toThrow('It may have been deleted')
  closing.abort()
  await core.close()
})
