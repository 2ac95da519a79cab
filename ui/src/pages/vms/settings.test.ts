import { expect, it } from 'vitest'
import { VmUpdate } from '../../../../mgmt/src/model/vms/vm.schema.ts'
import { changesOf, settingsIssues, settingsOf } from './settings.ts'

const vm = {
  name: 'web',
  config: {
    guestType: 'linux' as const,
    description: 'front',
    cpus: 2,
    memoryMiB: 2048,
    firmware: 'uefi' as const,
    hardwareVirtualisation: true,
    autostart: false,
    bootOrder: ['disk' as const, 'cdrom' as const],
    cdromImageId: null,
    disks: [],
    nics: [],
    tags: ['a'],
  },
}

it('sends nothing when nothing was changed', () => expect(changesOf(vm, settingsOf(vm))).toEqual({}))

it('sends only differences, in the format of the API', () => {
  const draft = { ...settingsOf(vm), autostart: true, tags: ['a', 'b'] }
  expect(VmUpdate.parse(changesOf(vm, draft))).toEqual({ autostart: true, tags: ['a', 'b'] })
})

it('finds settings that cannot be saved', () => {
  const draft = { ...settingsOf(vm), name: 'two words', tags: ['x'.repeat(99)] }
  expect(Object.keys(settingsIssues(draft))).toEqual(['name', 'tags'])
  expect(settingsIssues(settingsOf(vm))).toEqual({})
})

it('gives a VM a position in the start order, and removes it again', () => {
  const draft = { ...settingsOf(vm), autostart: true, startPosition: '2', startDelay: '30', protected: true }
  const startOrder = { position: 2, delaySeconds: 30 }
  const changes = VmUpdate.parse(changesOf(vm, draft))
  expect(changes).toEqual({ autostart: true, protected: true, startOrder })
  const after = { ...vm, config: { ...vm.config, autostart: true, protected: true, startOrder } }
  expect(changesOf(after, { ...settingsOf(after), startPosition: '' })).toEqual({ startOrder: null })
  expect(Object.keys(settingsIssues({ ...draft, startPosition: '0', startDelay: '-1' }))).toEqual([
    'startPosition',
    'startDelay',
  ])
})
