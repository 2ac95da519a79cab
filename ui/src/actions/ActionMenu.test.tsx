import { renderToStaticMarkup } from 'react-dom/server'
import { expect, it, vi } from 'vitest'
import type { Vm } from '../../../mgmt/api-types.ts'

vi.stubGlobal('matchMedia', () => ({ matches: false }))
const { RowActions } = await import('./ActionMenu.tsx')
const { ActionContext } = await import('./useActions.ts')
const { mainVmAction, VM_ACTIONS } = await import('./vm-actions.ts')
vi.unstubAllGlobals()

const vm = (power: string, taskId: string | null = null) =>
  ({ id: '1', name: 'web-1', config: {}, state: { power, phase: 'ready', taskId } }) as unknown as Vm

const inventory = {
  hasOtherHosts: true,
  hasOtherPools: true,
  vm: () => undefined,
  isLost: () => false,
  denied: () => null,
}
const actions = { inventory, busy: new Map(), perform: () => {}, openMenu: () => {} }

/** The buttons as their attributes. */
const buttonsOf = (of: Vm) => {
  const html = renderToStaticMarkup(
    <ActionContext value={actions}>
      <RowActions catalog={VM_ACTIONS} item={of} main={mainVmAction(of)} />
    </ActionContext>,
  )
  return [...html.matchAll(/<button ([^>]*)>/g)].map(([, attributes = '']) =>
    Object.fromEntries([...attributes.matchAll(/([\w-]+)="([^"]*)"/g)].map(([, name, value]) => [name, value])),
  )
}

it('offers the most likely action, and a menu', () => {
  expect(buttonsOf(vm('off'))).toMatchObject([
    { type: 'button', 'aria-label': 'Start web-1', title: 'Start web-1' },
    { 'aria-label': 'Actions for web-1', 'aria-haspopup': 'menu', 'aria-expanded': 'false' },
  ])
  expect(buttonsOf(vm('running'))[0]).toMatchObject({ 'aria-label': 'Shut down web-1' })
})

it('explains why an action is not available', () => {
  const [start] = buttonsOf(vm('off', '2'))
  expect(start).toMatchObject({ 'aria-disabled': 'true', title: 'Not possible: it is locked by a task' })
  expect(start).not.toHaveProperty('aria-describedby')
})
