import type { Router, RouterUpdate } from '../../../../mgmt/api-types.ts'
import type { Tagged } from '../../api/client.ts'
import { othersThan } from '../../api/current.ts'
import { useForm } from '../../forms/useForm.ts'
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
  othersThan<Entry<List>>(entry, router.config[list])

/** The form that adds or changes an entry, the properties of its `FormDialog`, and the errors of its fields. */
export function useEntryForm<L extends List, Draft extends object>(
  list: L,
  { router, entry, onClose }: EntryProps<L>,
  fields: {
    toDraft: (entry: Entry<L> | undefined) => Draft
    toEntry: (draft: NoInfer<Draft>) => NonNullable<RouterUpdate[L]>[number]
  },
) {
  const form = useForm({
    resource: router,
    read: routerApi.read,
    toDraft: ({ config }) => fields.toDraft(config[list].find(({ id }) => id === entry?.id) ?? entry),
    save(draft, { current, ifMatch }) {
      // As the last one, because of two entries that conflict, the service refuses the later.
      const entries = [...othersOf(current, list, entry), { ...fields.toEntry(draft), id: entry?.id }]
      return routerApi.update(current, { [list]: entries }, ifMatch)
    },
    refresh: [['routers']],
    onSuccess: onClose,
  })
  const place = router.config[list].length - (entry ? 1 : 0)
  return {
    form,
    dialog: {
      title: `${entry ? 'Edit' : 'Add'} ${NOUNS[list]}`,
      action: entry ? 'Save' : 'Add',
      submit: form,
      onClose,
    },
    errorOf: (field: string) => form.errors[`${list}.${place}.${field}`],
  }
}
