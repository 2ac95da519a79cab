import { keepPreviousData, useQuery } from '@tanstack/react-query'
import type { VmCreate } from '../../../../../mgmt/api-types.ts'
import { projectStore } from '../../../api/chosen-project.ts'
import { api } from '../../../api/client.ts'
import { toFailure } from '../../../api/errors.ts'
import { PlanView } from '../../../plan/PlanView.tsx'
import { plainObstacle } from '../../../plan/plan.ts'
import { useStore } from '../../../stores/create-store.ts'
import { useSettled } from './useSettled.ts'

/** Each dry run is audited, so it waits for a real pause in the typing, and is not repeated on a timer. */
const PAUSE_MS = 800

/** Why the service would refuse this VM; null when it would not, or cannot tell. */
async function refusalOf(body: VmCreate): Promise<string | null> {
  try {
    await api('POST', '/vms', { body, query: { dryRun: 'true' } })
    return null
  } catch (error) {
    const { code, message } = toFailure(error)
    return code === 'network' || code === 'rate_limited' ? null : message
  }
}

/** What keeps the VM from being created and started, before the user tries. Nothing is asked without a `request`. */
export function DryRun({ request }: { request: VmCreate | null }) {
  // The description is no obstacle, and half-typed passwords stay in the browser.
  const wanted = request && { ...request, description: undefined, cloudInit: undefined, windows: undefined }
  const asked = useSettled(JSON.stringify(wanted), PAUSE_MS)
  const projectId = useStore(projectStore)?.id
  const body: VmCreate | null = JSON.parse(asked)
  const { data: refusal, refetch } = useQuery({
    queryKey: ['dry-run', projectId, asked],
    queryFn: () => body && refusalOf(body),
    placeholderData: keepPreviousData,
    // The user may have removed the obstacle in another tab.
    refetchOnWindowFocus: ({ state }) => (state.data ? 'always' : false),
    gcTime: 0,
  })
  const findings = refusal && request ? [{ obstacle: plainObstacle(refusal) }] : []
  return <PlanView plan={{ steps: [], findings }} recheck={refetch} />
}
