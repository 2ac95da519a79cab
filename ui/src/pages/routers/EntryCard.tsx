import { Pencil, Plus, Trash2 } from 'lucide-react'
import { type ComponentType, type ReactNode, useState } from 'react'
import type { Router } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import type { Tagged } from '../../api/client.ts'
import { withCurrent } from '../../api/current.ts'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { IconButton } from '../../ui/IconButton.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { byName } from '../../util/sort.ts'
import { type Entry, type EntryProps, type List, NOUNS, othersOf } from './entries.ts'
import { routerApi } from './router-api.ts'

type Props<L extends List> = {
  router: Tagged<Router>
  list: L
  title: string
  addLabel: string
  empty: string
  needsUplink?: boolean
  head: readonly string[]
  /** The first cell of an entry's row, and the others. */
  nameOf: (entry: Entry<L>) => string
  cellsOf: (entry: Entry<L>) => ReactNode[]
  Dialog: ComponentType<EntryProps<L>>
}

/** One list of a router, with buttons to add, edit and delete its entries. */
export function EntryCard<L extends List>({ router, list, title, nameOf, cellsOf, Dialog, ...props }: Props<L>) {
  const [edited, setEdited] = useState<{ entry: Entry<L> | undefined } | null>(null)
  const denied = useDenied('networks:write')
  const remove = useAction({
    title: `Delete the ${NOUNS[list]}`,
    run: (entry: { id: string }) =>
      withCurrent(
        () => routerApi.read(router),
        (current, ifMatch) => routerApi.update(current, { [list]: othersOf(current, list, entry) }, ifMatch),
      ),
    refresh: [['routers']],
  })
  const ask = async (entry: Entry<L>) => {
    const question = {
      title: `Delete the ${NOUNS[list]} ${nameOf(entry)}?`,
      message: 'Connections that use it may end.',
    }
    if (await confirm({ ...question, action: 'Delete' })) remove.mutate(entry)
  }
  const entries: readonly Entry<L>[] = router.config[list]
  const rows = entries.map(entry => {
    const [name, button] = [nameOf(entry), { size: 'sm', disabledReason: denied } as const]
    const actions = (
      <span key="actions" className="flex justify-end gap-0.5">
        <IconButton {...button} label={`Edit ${name}`} icon={<Pencil />} onClick={() => setEdited({ entry })} />
        <IconButton {...button} label={`Delete ${name}`} icon={<Trash2 />} onClick={() => void ask(entry)} />
      </span>
    )
    return { key: entry.id, name, cells: [name, ...cellsOf(entry), actions] }
  })
  const lacking = props.needsUplink && router.config.uplink === null ? 'Edit the router and give it an uplink' : null
  const add = (
    <Button icon={<Plus />} disabledReason={denied ?? lacking} onClick={() => setEdited({ entry: undefined })}>
      {props.addLabel}
    </Button>
  )
  return (
    <>
      <Card title={title} padded={false} actions={add}>
        <SimpleTable label={title} head={[...props.head, '']} rows={rows.sort(byName)} empty={props.empty} />
      </Card>
      {edited && <Dialog router={router} entry={edited.entry} onClose={() => setEdited(null)} />}
    </>
  )
}
