import { useQuery } from '@tanstack/react-query'
import { useEffect, useMemo, useReducer, useRef, useState } from 'react'
import type { Image, Network, VmCreate } from '../../../../../mgmt/api-types.ts'
import { commonCpuLevel, presetCpuModel } from '../../../../../mgmt/src/model/hardware/cpu-level.rules.ts'
import { explainPreset, presetPlatform } from '../../../../../mgmt/src/model/hardware/presets.rules.ts'
import { runsVms } from '../../../../../mgmt/src/model/members/role.rules.ts'
import { guestTypeOf } from '../../../../../mgmt/src/vms/hardware/guest-os.rules.ts'
import { useMayEverywhere } from '../../../api/can.ts'
import { fieldErrors, toFailure } from '../../../api/errors.ts'
import { queries } from '../../../api/queries.ts'
import { isRecording } from '../../../api/recording.ts'
import { defaultHostId, useComputeHosts } from '../../../api/useComputeHosts.ts'
import { useIdempotent } from '../../../api/useIdempotent.ts'
import { focusFirstError } from '../../../components/focus.ts'
import { useSearchParam } from '../../../components/page.ts'
import { useAction } from '../../../components/useAction.ts'
import { freeName, takenNames, vmNameFrom } from '../../names.ts'
import { firstNetwork } from '../../networks/first-network.ts'
import { useProtectedPool } from '../../volumes/useProtectedPool.ts'
import { firstLogins } from '../cloud-init/FirstLogin.tsx'
import { askAboutMemory } from '../memory-question.ts'
import { vmApi } from '../vm-api.ts'
import { guessInstallation, windowsIssues, windowsRefusals } from '../windows/draft.ts'
import { cloudInitState, newPassword, withLogin } from './cloud-init.ts'
import { type DraftField, draftReducer, EMPTY_DRAFT, type VmDraft } from './draft.ts'
import { placementOf } from './placement.ts'
import { fieldOfPath, isUnattended, needsDrivers, requestOf } from './request.ts'
import { useOwnFolder } from './useOwnFolder.ts'
import { type Capacity, draftIssues, draftWarnings, type Issues } from './validate.ts'

/** Errors of the API, by field; those without a field are shown above the buttons. */
function apiIssues(error: unknown, draft: VmDraft): Issues {
  if (!error) return {}
  if (toFailure(error).code === 'name_taken') return { name: toFailure(error).message }
  const issues: Issues = {}
  for (const [path, message] of Object.entries(fieldErrors(error))) {
    const field = fieldOfPath(path, draft.source)
    if (field) issues[field] = message
  }
  return issues
}

/** The most likely network: the one created at first boot that is connected to the physical network, else any. */
function suggestedNetwork(networks: readonly Network[]): Network | undefined {
  return networks.find(network => network.name === 'uplink') ?? firstNetwork(networks)
}

const isDriverCd = (name: string) => /^virtio-win/i.test(name)

export type VmCreateForm = ReturnType<typeof useVmCreate>

/**
 * The form of the new VM: its draft, the data for its validation, and sending it. `onCreated` is called with the task
 * and, when the API names it, the new VM.
 */
export function useVmCreate(
  onCreated: (created: { taskId: string; vmId: string | undefined; start: boolean }) => void,
) {
  const [folder] = useSearchParam('folder', '')
  const [draft, dispatch] = useReducer(draftReducer, { ...EMPTY_DRAFT, folderId: folder || null })
  const ownFolder = useOwnFolder()
  useEffect(() => {
    if (ownFolder !== undefined && folder === '') dispatch({ type: 'set', values: { folderId: ownFolder } })
  }, [ownFolder, folder])
  const vms = useQuery(queries.vms()).data
  const images = useQuery(queries.images()).data
  const catalogue = useQuery(queries.cloudImages()).data
  const networks = useQuery(queries.networks()).data
  const hosts = useComputeHosts()
  const pools = useQuery(queries.pools()).data
  const [showAll, setShowAll] = useState(false)
  const [touched, setTouched] = useState<ReadonlySet<DraftField>>(new Set())
  const idempotently = useIdempotent()
  const [password] = useState(newPassword)
  const completed = withLogin(draft, password)
  const login = completed === draft ? undefined : { user: draft.cloudInit.user, password }

  const taken = useMemo(() => takenNames(vms), [vms])
  const imageId = draft.source === 'iso' ? draft.isoId : draft.source === 'image' ? draft.diskImageId : null
  const image: Image | undefined = images?.find(each => each.id === imageId)
  const cloudImage = catalogue?.find(({ name }) => draft.source === 'image' && name === draft.cloudImage)
  const imageName = (image ?? cloudImage)?.name
  useEffect(() => {
    if (vms !== undefined) dispatch({ type: 'suggestName', name: freeName(vmNameFrom(imageName), taken) })
  }, [vms, imageName, taken])

  const label = image?.state.label
  useEffect(() => {
    if (imageName === undefined) return
    dispatch({ type: 'guest', guestType: guestTypeOf(imageName, label), typed: false })
    dispatch({ type: 'windows', values: guessInstallation(imageName, label) })
  }, [imageName, label])

  const drivers = images?.find(({ id, name, state }) => state.kind === 'iso' && id !== imageId && isDriverCd(name))
  const driversId = needsDrivers(draft) ? drivers?.id : undefined
  useEffect(() => {
    if (driversId === undefined) return
    dispatch({ type: 'drivers', driversId })
    // Without the CD, Windows needs the emulated devices again.
    return () => dispatch({ type: 'drivers', driversId: null })
  }, [driversId])

  const suggested = networks && suggestedNetwork(networks)
  const connected = useRef(false)
  useEffect(() => {
    if (connected.current || !suggested) return
    connected.current = true
    dispatch({ type: 'addNic', networkId: suggested.id })
  }, [suggested])

  const cluster = useQuery(queries.cluster()).data
  const isCluster = (cluster?.id ?? null) !== null
  const hereId = cluster && defaultHostId(cluster)
  const protectedPool = useProtectedPool()
  const placement = placementOf(
    { ...draft, poolId: draft.poolId ?? protectedPool?.id ?? null },
    {
      hosts: hosts ?? [],
      pools: pools ?? [],
      networks: networks ?? [],
      isCluster,
      hereId,
    },
  )
  const hostWith = (hostId: string | undefined) => hosts?.find(({ id }) => id === hostId)
  /** Undefined while the cluster is free to choose. */
  const host = hostWith(placement.hostId)
  const presetFor = {
    guestType: draft.guestType,
    virtualisation: (host ?? hostWith(hereId))?.state.virtualisation ?? 'hardware',
    bootFirmware: image?.state.bootFirmware,
  }
  const platform = presetPlatform(draft, presetFor)

  const members = cluster?.members.filter(runsVms) ?? []
  const cpuBaselines = cluster?.cpuBaselines
  const preset = presetCpuModel(commonCpuLevel(members), platform, cpuBaselines !== undefined)
  const cpuModel = draft.cpuModel ?? preset.cpuModel ?? 'host'
  // Otherwise the cluster chooses a host with enough resources.
  const capacity: Capacity | undefined = host && {
    threads: host.state.cpu.threads,
    memoryMiB: host.state.memoryBytes / 2 ** 20,
    freeBytes: placement.pool?.state.availableBytes,
  }
  const issues: Issues = {
    ...placement.issues,
    ...draftIssues(draft, {
      imageBytes: image?.state.virtualSizeBytes,
      networkIds: new Set(networks?.map(network => network.id)),
    }),
  }
  const seesHosts = useMayEverywhere('hosts:read')
  // Which firmware boots a cloud image is only known after its download.
  const request = (start: boolean): VmCreate => ({
    ...requestOf(completed, seesHosts && !cloudImage ? platform : draft, cloudInit.isOn),
    start,
  })
  const create = useAction({
    title: `Create ${draft.name}`,
    run: (start: boolean) => idempotently(request(start), vmApi.create),
    refresh: [['vms'], ['volumes'], ['tasks']],
    quiet: true,
    onSuccess: ({ taskId, resourceId: vmId }, start) => {
      if (vmId) firstLogins.set(all => ({ ...all, [vmId]: login }))
      onCreated({ taskId, vmId, start })
    },
  })
  const cloudInit = cloudInitState(completed, imageName, { sent: showAll, refused: fieldErrors(create.error) })
  const setupIssues = isUnattended(draft) ? windowsIssues(draft.windows, draft.name) : {}
  const refusals = apiIssues(create.error, draft)
  useEffect(() => {
    if (create.error) focusFirstError()
  }, [create.error])
  /** After an edit, earlier API errors no longer apply. */
  const change: typeof dispatch = action => {
    if (create.isError) create.reset()
    dispatch(action)
  }
  /** A field shows its error once it has lost the focus, or once the form was sent. */
  const errorOf = (field: DraftField) =>
    refusals[field] ?? (showAll || touched.has(field) ? issues : placement.issues)[field]
  const submit = (start: boolean) => {
    setShowAll(true)
    if (Object.keys({ ...issues, ...cloudInit.issues, ...setupIssues }).length > 0) return focusFirstError()
    // A suggested name would move on to the next free one as soon as the VM is listed.
    dispatch({ type: 'name', name: draft.name })
    // Where the cluster chooses the host, it prefers one within its budget.
    if (!start || host === undefined || isRecording()) return create.mutate(start)
    const { cpus = 1, memoryMiB = 0, disks } = request(start)
    const demand = { hostId: host.id, config: { cpus, memoryMiB, disks } }
    void askAboutMemory([demand], 'Create', { mayOverride: false }).then(query => query && create.mutate(start))
  }
  return {
    draft,
    dispatch: change,
    images,
    networks,
    hosts,
    isCluster,
    members,
    cpuBaselines,
    cpuModel,
    image,
    catalogue,
    cloudImage,
    login,
    /** For the dry run, which does not wait for an image to be chosen. */
    request: Object.keys(issues).every(field => field === 'isoId' || field === 'diskImageId') ? request(true) : null,
    host,
    placement,
    virtualisation: presetFor.virtualisation,
    platform,
    platformNotes: explainPreset(platform, presetFor),
    issues,
    cloudInit,
    windowsErrors: { ...(showAll && setupIssues), ...windowsRefusals(create.error) },
    warnings: draftWarnings(draft, capacity),
    errorOf,
    touch: (field: DraftField) => setTouched(current => new Set(current).add(field)),
    submit,
    busy: create.isPending,
    refusal: create.error,
  }
}
