import type { Router, RouterUpdate } from '../../../../mgmt/api-types.ts'
import type { Tagged } from '../../api/client.ts'
import { fieldErrors } from '../../api/errors.ts'
import { useAction } from '../../components/useAction.ts'
import { routerApi } from './router-api.ts'

/** The lists in the config of a router. */
export const NOUNS = {
  floatingIps: 'floating IP',
  portForwards: 'port forward',
  routes: 'static route',
  loadBalancers: 'load balancer',
}
export type List = keyof typeof NOUNS
export type Entry<L extends List> = Router['config'][L][number]

export type EntryProps<L extends List> = { router: Tagged<Router>; entry: Entry<L> | undefined; onClose: () => void }

export const othersOf = (router: Router, list: List, entry: { id: string } | undefined) =>
  router.config[list].filter(({ id }) => id !== entry?.id)

/** The properties of the `FormDialog` that adds or changes an entry, and the errors of its fields. */
export function useEntryForm<L extends List>(
  list: L,
  { router, entry, onClose }: EntryProps<L>,
  draft: NonNullable<RouterUpdate[L]>[number],
) {
  const others = othersOf(router, list, entry)
  const submit = useAction({
    title: `Save the ${NOUNS[list]}`,
    // As the last one, because of two entries that conflict, the service refuses the later.
    run: () => routerApi.update(router, { [list]: [...others, { ...draft, id: entry?.id }] }),
    refresh: [['routers']],
    onSuccess: onClose,
    quiet: true,
  })
  return {
    dialog: { title: `${entry ? 'Edit' : 'Add'} ${NOUNS[list]}`, action: entry ? 'Save' : 'Add', submit, onClose },
    errorOf: (field: string) => fieldErrors(submit.error)[`${list}.${others.length}.${field}`],
  }
}
