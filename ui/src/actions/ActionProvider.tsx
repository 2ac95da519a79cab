import { useQuery, useQueryClient } from '@tanstack/react-query'
import { useLocation } from '@tanstack/react-router'
import { type ComponentType, type ReactNode, useEffect, useMemo, useRef, useState } from 'react'
import { runsVms } from '../../../mgmt/src/model/members/role.rules.ts'
import { useProjects } from '../api/access-queries.ts'
import { useSession, whyDenied } from '../api/can.ts'
import { list } from '../api/list-queries.ts'
import { queries } from '../api/queries.ts'
import { useSites } from '../api/useSites.ts'
import { mayBeDeleted } from '../components/confirm-deletion.tsx'
import { useNavigateTo } from '../components/Link.tsx'
import { viewOf } from '../components/page.ts'
import { reportFailure } from '../components/useAction.ts'
import { splitByReason } from '../pages/vms/bulk.ts'
import { PointMenu } from '../ui/Menu.tsx'
import { ActionItems } from './ActionMenu.tsx'
import { type Catalog, type DialogProps, type Inventory, type Named, reasonAgainst } from './action.ts'
import { confirmRequest, sendRequest } from './requests.tsx'
import { ActionContext, type Actions } from './useActions.ts'

function useInventory(): Inventory {
  const client = useQueryClient()
  const session = useSession()
  const cluster = useQuery({
    ...queries.cluster(),
    refetchInterval: false,
    select: ({ members }) => ({
      hostCount: members.filter(runsVms).length,
      lost: members.filter(({ status }) => status === 'unreachable').map(({ id }) => id),
    }),
  }).data
  const poolCount = useQuery({
    ...queries.pools(),
    select: pools => pools.filter(({ state }) => state.content.includes('volumes')).length,
  }).data
  const hasSites = useSites().length > 0
  const hasProjects = useProjects().length > 1
  return useMemo(
    () => ({
      hasProjects,
      hasOtherHosts: (cluster?.hostCount ?? 0) > 1 || hasSites,
      hasOtherPools: (poolCount ?? 0) > 1,
      vm: id => (id === undefined ? undefined : client.getQueryData(queries.vms().queryKey)?.find(vm => vm.id === id)),
      isLost: hostId => cluster?.lost.includes(hostId) ?? false,
      denied: permission => whyDenied(session, permission),
    }),
    [client, session, cluster, poolCount, hasProjects, hasSites],
  )
}

/** The items as their list has them now, if a page reads that list: they may change while a menu or dialog is open. */
function useCurrent<T extends Named>({ kind }: Catalog<T>, items: readonly T[]): readonly T[] {
  const { data, dataUpdatedAt } = useQuery({ ...list(kind), enabled: false })
  const [openedWith] = useState(dataUpdatedAt)
  return useMemo(() => {
    if (dataUpdatedAt === openedWith) return items
    const current = new Map<string, Named>(data?.map(item => [item.id, item]))
    return items.map(item => (current.get(item.id) as T | undefined) ?? item)
  }, [data, dataUpdatedAt, openedWith, items])
}

type OpenDialogProps<T extends Named> = DialogProps<T> & { catalog: Catalog<T>; Dialog: ComponentType<DialogProps<T>> }

function OpenDialog<T extends Named>({ catalog, Dialog, ...props }: OpenDialogProps<T>) {
  const items = useCurrent(catalog, props.items)
  return <Dialog {...props} items={items} item={items[0] ?? props.item} />
}

function CurrentItems<T extends Named>(props: { catalog: Catalog<T>; items: readonly T[]; onDone?: () => void }) {
  const items = useCurrent(props.catalog, props.items)
  return <ActionItems {...props} items={items} isSelection={items.length > 1} />
}

/** Performs the actions of all pages, and shows their dialogs, which so outlive the row or tile that opened them. */
export function ActionProvider({ children }: { children: ReactNode }) {
  const client = useQueryClient()
  const inventory = useInventory()
  const go = useRef(useNavigateTo()).current
  const [menu, setMenu] = useState<ReactNode>(null)
  const [dialog, setDialog] = useState<ReactNode>(null)
  const [busy, setBusy] = useState<Actions['busy']>(new Map())
  const view = useLocation({ select: viewOf })
  // biome-ignore lint/correctness/useExhaustiveDependencies: a link in a dialog leads away from it
  useEffect(() => setDialog(null), [view])

  const actions = useMemo((): Actions => {
    const perform: Actions['perform'] = (catalog, action, chosen, options = {}) => {
      const { able: items, skipped } = splitByReason(chosen, each => reasonAgainst(action, each, inventory))
      const [item] = items
      if (item === undefined) return
      const start = async () => {
        if ('href' in action) return go(action.href(item))
        if (action.dryRun && items.length === 1 && !(await mayBeDeleted(item.name, action.dryRun(item)))) return
        if ('dialog' in action) {
          const Dialog = await action.dialog()
          const props = { catalog, Dialog, items, item, skipped, targetId: options.targetId }
          const onDone = () => options.onDone?.()
          return setDialog(
            <OpenDialog key={Math.random()} {...props} onDone={onDone} onClose={() => setDialog(null)} />,
          )
        }
        if (!(await confirmRequest(catalog, action, { items, item, skipped }, options))) return
        setBusy(now => new Map([...now, ...items.map(({ id }) => [id, action] as const)]))
        try {
          const run = action.prepare ? await action.prepare(items) : action.run
          if (run === undefined) return
          await sendRequest(catalog, { ...action, run }, items, options)
          options.onDone?.()
        } finally {
          const ids = new Set(items.map(({ id }) => id))
          setBusy(now => new Map([...now].filter(([id]) => !ids.has(id))))
          for (const queryKey of catalog.refresh) void client.invalidateQueries({ queryKey })
        }
      }
      start().catch(error => reportFailure(`${action.label} ${item.name}`, error))
    }
    const openMenu: Actions['openMenu'] = (catalog, items, { clientX, clientY }, onDone) =>
      setMenu(
        <PointMenu
          key={Math.random()}
          label={items.length === 1 ? `Actions for ${items[0]?.name}` : `Actions for ${items.length} selected`}
          x={clientX}
          y={clientY}
          onClose={() => setMenu(null)}
        >
          <CurrentItems catalog={catalog} items={items} {...(onDone && { onDone })} />
        </PointMenu>,
      )
    return { inventory, busy, perform, openMenu }
  }, [client, go, inventory, busy])

  return (
    <ActionContext value={actions}>
      {children}
      {menu}
      {dialog}
    </ActionContext>
  )
}
