import { useQuery } from '@tanstack/react-query'
import { useLocation } from '@tanstack/react-router'
import type { Vm } from '../../../mgmt/api-types.ts'
import { queries } from '../api/queries.ts'
import { useSearchParam } from '../components/page.ts'
import { byName } from '../util/sort.ts'

const sorted = (vms: Vm[]) => vms.toSorted(byName)

/** All VMs by name; undefined while they are being read. */
export const useSortedVms = (): Vm[] | undefined => useQuery({ ...queries.vms(), select: sorted }).data

/** The page beside the tree. */
export function useOpenPage() {
  const [, kind, id] = useLocation({ select: ({ pathname }) => pathname }).split('/')
  const [tab] = useSearchParam('tab', '')
  return {
    isVmList: kind === 'vms' && !id,
    id,
    /** The URL of another object, with the open tab if it is of the same kind. */
    withTab: (href: string) => (tab && href.startsWith(`/${kind}/`) ? `${href}?tab=${encodeURIComponent(tab)}` : href),
  }
}
