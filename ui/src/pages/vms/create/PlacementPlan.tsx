import { keepPreviousData, useQuery } from '@tanstack/react-query'
import type { PlacementPreview } from '../../../../../mgmt/api-types.ts'
import { projectStore } from '../../../api/chosen-project.ts'
import { read } from '../../../api/query.ts'
import { PlanView } from '../../../plan/PlanView.tsx'
import { type Plan, plainObstacle } from '../../../plan/plan.ts'
import { byName } from '../../../util/sort.ts'
import { requestOf } from './request.ts'
import { useSettled } from './useSettled.ts'
import type { VmCreateForm } from './useVmCreate.ts'

/** The service is asked once typing has paused for this long. */
const PAUSE_MS = 300
/** Other users' VMs change the result too. */
const INTERVAL_MS = 15_000

function queryOf({ draft, platform }: VmCreateForm) {
  const { cpus = 0, memoryMiB = 0, disks = [], nics = [], tags = [], ...vm } = requestOf(draft, platform)
  const [disk] = disks as { sizeGiB: number; imageId: string | null; poolId?: string }[]
  if (cpus < 1 || memoryMiB < 1 || disk?.sizeGiB === 0) return undefined
  return {
    cpus,
    memoryMiB,
    cpuModel: vm.cpuModel,
    hardwareVirtualisation: platform.hardwareVirtualisation,
    diskGiB: disk?.sizeGiB,
    poolId: disk?.poolId,
    images: [disk?.imageId, vm.cdromImageId, vm.driversImageId].filter(id => id).join(),
    networks: nics.map(({ networkId }) => networkId).join(),
    tags: tags.join(),
    projectId: vm.projectId ?? projectStore.get()?.id,
    placement: draft.placement,
  }
}

function planOf(preview: PlacementPreview, chosenId: string | null): Plan {
  const host = preview.hosts.find(({ id }) => id === (chosenId ?? preview.hostId))
  const unsuitable = (host ? [host] : preview.hosts.toSorted(byName)).filter(({ problem }) => problem !== null)
  const because = chosenId === null ? preview.because : null
  return {
    steps: [
      {
        kind: 'keep',
        title: `Would run on ${host?.name} now`,
        items: because === null ? [] : [{ id: 'host', name: because }],
      },
      {
        kind: 'copy',
        title: 'Images are copied first',
        items: host?.copiesImages ? [{ id: 'images', name: `${host.name} does not have them yet.` }] : [],
      },
    ],
    findings: unsuitable.map(({ name, problem }) => ({ obstacle: plainObstacle(`${name} ${problem}.`) })),
    ...(host === undefined && {
      empty: 'No host is suitable. Change the settings, or choose a host to create it anyway.',
    }),
  }
}

/** On which host of a cluster the new VM would run, or why none is suitable. */
export function PlacementPlan({ form }: { form: VmCreateForm }) {
  const asked = useSettled(JSON.stringify(queryOf(form) ?? null), PAUSE_MS)
  const query: ReturnType<typeof queryOf> | null = JSON.parse(asked)
  const { data, refetch } = useQuery({
    ...read(['plan', 'placement', asked], '/cluster/placement-preview', { query: query ?? {} }),
    enabled: query !== null,
    placeholderData: keepPreviousData,
    refetchInterval: INTERVAL_MS,
    gcTime: 0,
  })
  if (data === undefined || query === null) return null
  return <PlanView plan={planOf(data, form.draft.hostId)} recheck={refetch} />
}
