import { expect, it } from 'vitest'
import { VmUpdate } from '../../model/vms/vm.schema.ts'

it('tags lose their outer spaces and their duplicates', () => {
  expect(VmUpdate.parse({ tags: [' web', 'web ', 'Web', ' ', 'two words'] }).tags).toEqual(['web', 'two words'])
})
