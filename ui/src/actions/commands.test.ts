import { expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/api-types.ts'
import type { Inventory } from './action.ts'
import { commandsFor } from './commands.ts'
import { menuSections, sharedReasons } from './menu-entries.ts'
import { VM_ACTIONS } from './vm-actions.ts'

const vm = (name: string, power: string, more: object = {}, taskId: string | null = null) =>
  ({ id: name, name, config: { disks: [{}], ...more }, state: { power, phase: 'ready', taskId } }) as unknown as Vm
const vms = [
  vm('web-10', 'running'),
  vm('web-1', 'running'),
  vm('Build-01', 'off'),
  vm('base', 'off', { template: true }),
]
const inventory: Inventory = {
  hasOtherHosts: true,
  hasOtherPools: true,
  vm: () => undefined,
  isLost: () => false,
  denied: () => null,
}
const named = (...names: string[]) => names.map(name => ({ id: `id-${name}`, name }))
const targets = { hosts: named('alpha', 'bravo'), pools: named('nas') }
const commands = (text: string, known = inventory) =>
  commandsFor(text, VM_ACTIONS, vms, { inventory: known, targets, limit: 6 })
const labels = (text: string) => commands(text).map(({ label }) => label)
const performed = (text: string) => {
  const calls: unknown[] = []
  commands(text)[0]?.run((_catalog, action, [item], options) => calls.push(action.label, item?.name, options))
  return calls
}

it.each([
  ['start build-01', ['Start Build-01']],
  ['  Power  on BUILD ', ['Start Build-01']],
  ['build-01 start', ['Start Build-01']],
  ['start', ['Start Build-01']],
  ['migrate web-1 to bravo', ['Migrate web-1 to bravo', 'Migrate web-10 to bravo']],
  ['vmotion web-10 b', ['Migrate web-10 to bravo']],
  ['vmotion web-10 to', ['Migrate web-10']],
  ['move web-10 to nas', ['Move web-10 to nas']],
  ['move web-10 to folder', ['Move web-10 to folder']],
  ['take snapshot of web-10', ['Take snapshot of web-10']],
  ['convert build-01 to template', ['Convert Build-01 to template']],
  ['deploy base', ['Create VMs from base']],
  ['migrate web-1 to nowhere', []],
  ['web-1', []],
])('understands "%s"', (text, wanted) => expect(labels(text)).toEqual(wanted))

it('preselects the target, and asks first unless the name was typed in full', () => {
  expect(performed('migrate web-1 to bravo')).toEqual(['Migrate', 'web-1', { targetId: 'id-bravo', command: 'typed' }])
  expect(performed('shut down we')).toEqual(['Shut down', 'web-1', { targetId: undefined, command: 'completed' }])
})

it('says why a command is not possible', () => {
  expect(commands('start web-1')).toMatchObject([{ reason: 'Not possible: it is already running' }])
  expect(commands('start build-01', { ...inventory, denied: () => 'No' })).toMatchObject([{ reason: 'No' }])
})

it('leaves power actions of other states out of menus, and states a common reason once', () => {
  const menu = (of: Vm) => menuSections(VM_ACTIONS, [of], inventory, () => true)
  expect(menu(vm('a', 'off'))[0]?.map(({ action }) => action.label)).toEqual(['Start'])
  expect(sharedReasons(menu(vm('a', 'off')).flat())).toEqual([])
  expect(sharedReasons(menu(vm('a', 'off', {}, 'task')).flat())).toEqual(['Not possible: it is locked by a task'])
})
