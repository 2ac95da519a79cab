import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Snapshot, Vm } from '../../../../mgmt/api-types.ts'
import { LIMITS } from '../../../../mgmt/src/model/hardware/limits.rules.ts'
import { cloneNames } from '../../../../mgmt/src/vms/customisation/clone-names.rules.ts'
import { fieldErrors } from '../../api/errors.ts'
import { queries } from '../../api/queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { Select } from '../../ui/Select.tsx'
import { poolOption } from '../volumes/PoolField.tsx'
import { accessIssues, accessOf, CloneAccess } from './CloneAccess.tsx'
import { addressProblem, addressRequest, CloneAddresses, NO_ADDRESSES } from './CloneAddresses.tsx'
import { CloneHost, SPREAD } from './CloneHost.tsx'
import { ClonePlace, type Place } from './ClonePlace.tsx'
import type { AccessDraft } from './cloud-init/AccessFields.tsx'
import { wholeNumber } from './create/draft.ts'
import { vmApi } from './vm-api.ts'
import { poolsOfHosts } from './vm-pools.ts'
import { EMPTY_WINDOWS, windowsIssues, windowsRefusals, windowsRequest } from './windows/draft.ts'
import { WindowsFields } from './windows/WindowsFields.tsx'

const rangeOf = (names: readonly string[]) => `${names[0]} to ${names.at(-1)}`

type Props = {
  vm: Vm
  /** The state to copy; the current one when absent. */
  snapshot?: Snapshot
  onClose: () => void
  onCloned?: () => void
}

/** Copies a VM, once or several times. */
export function CloneVm({ vm, snapshot, onClose, onCloned }: Props) {
  const [name, setName] = useState(`${vm.name.slice(0, 57)}-clone`)
  const [count, setCount] = useState('1')
  const [kind, setKind] = useState<'full' | 'linked'>('full')
  const [poolId, setPoolId] = useState('')
  const [hostId, setHostId] = useState(vm.state.hostId)
  const isElsewhere = hostId !== vm.state.hostId
  const allPools = useQuery(queries.pools()).data ?? []
  const pools =
    hostId === SPREAD
      ? poolsOfHosts(allPools, [vm.state.hostId]).filter(({ config }) => config.shared)
      : poolsOfHosts(allPools, [hostId])
  const [place, setPlace] = useState<Place>({})
  const [start, setStart] = useState(false)
  const [addresses, setAddresses] = useState(NO_ADDRESSES)
  const { cloudInit } = vm.config
  const [access, setAccess] = useState<AccessDraft>({
    user: cloudInit?.user ?? '',
    password: '',
    sshKeys: cloudInit?.sshKeys.join('\n') ?? '',
  })
  const byAgent = cloudInit === undefined && vm.config.guestType === 'linux'
  const [chosen, setCustomise] = useState<boolean>()
  const customise = chosen ?? vm.state.guestAgent ?? vm.config.customisation !== undefined
  const hasAccess = (cloudInit !== undefined && !cloudInit.userDataFormat) || (byAgent && customise)
  const accessErrors = hasAccess ? accessIssues(cloudInit, access) : {}
  const number = wholeNumber(count)
  const isCount = number !== undefined && number >= 1 && number <= LIMITS.clones
  const [windows, setWindows] = useState(EMPTY_WINDOWS)
  const windowsErrors = windows.isOn && isCount ? windowsIssues(windows, name, number) : {}
  const problem =
    addressProblem(vm.config, addresses.addresses, number || 1) ??
    Object.values({ ...accessErrors, ...windowsErrors })[0] ??
    null
  const reason = name === '' ? 'Enter a name first' : isCount ? problem : `Use 1 to ${LIMITS.clones} clones`
  const clone = useAction({
    title: `Clone ${vm.name}`,
    run: () =>
      vmApi.clone(vm.id, {
        name,
        count: number ?? 1,
        linked: kind === 'linked',
        start,
        ...place,
        ...(snapshot && { snapshotId: snapshot.id }),
        ...(kind === 'full' && poolId !== '' && { poolId }),
        ...(isElsewhere && (hostId === SPREAD ? { spread: true } : { hostId })),
        ...addressRequest(vm.config, addresses, number ?? 1),
        ...(windows.isOn && { windows: windowsRequest(windows, vm.config.nics.length) }),
        ...(byAgent && { customise: chosen }),
        ...(hasAccess && { access: accessOf(cloudInit, access) }),
      }),
    done: `Cloning ${vm.name}`,
    refresh: [['vms'], ['tasks']],
    onSuccess: () => {
      onClose()
      onCloned?.()
    },
    quiet: true,
  })
  return (
    <FormDialog
      onClose={onClose}
      title={snapshot ? `Clone ${vm.name} from ${snapshot.name}` : `Clone ${vm.name}`}
      description={`Clones have their own MAC addresses${cloudInit ? ', host names and SSH host keys' : ''}.`}
      action="Clone"
      reason={reason}
      submit={clone}
    >
      <Field
        label="Name"
        error={fieldErrors(clone.error).name}
        hint={isCount && number > 1 ? rangeOf(cloneNames(name, number)) : undefined}
      >
        <Input value={name} onChange={event => setName(event.target.value)} />
      </Field>
      <Field label="Number of clones">
        <Input inputMode="numeric" value={count} onChange={event => setCount(event.target.value)} />
      </Field>
      <ClonePlace vm={vm} place={place} onChange={setPlace} />
      <CloneAddresses config={vm.config} draft={addresses} onChange={setAddresses} count={number || 1} />
      <RadioCards
        label="Disks"
        value={kind}
        onChange={setKind}
        cards={[
          { value: 'full', label: 'Full clone', description: 'Independent of the source VM. Takes time and space.' },
          {
            value: 'linked',
            label: 'Linked clone',
            description: 'Ready immediately; stores only changes. The source’s disks cannot be deleted before it.',
          },
        ]}
      />
      <CloneHost
        original={vm}
        hostId={hostId}
        onChange={value => {
          setHostId(value)
          setPoolId('')
        }}
      />
      {kind === 'full' && (isElsewhere || pools.length > 1) && (
        <Field label="Pool">
          <Select
            options={[{ value: '', label: 'Same as source' }, ...pools.map(poolOption)]}
            value={poolId}
            onChange={setPoolId}
          />
        </Field>
      )}
      {byAgent && (
        <Checkbox
          label="New host name, machine ID and SSH host keys"
          hint={
            vm.state.guestAgent
              ? 'Set by the guest agent on first start, followed by a reboot. The network is disconnected until then.'
              : 'Needs the guest agent, which has not responded in this VM yet: install qemu-guest-agent in it first.'
          }
          checked={customise}
          onChange={setCustomise}
        />
      )}
      {hasAccess && (
        <CloneAccess
          byAgent={byAgent}
          draft={access}
          onChange={values => setAccess(current => ({ ...current, ...values }))}
          errors={accessErrors}
        />
      )}
      {vm.config.guestType === 'windows' && (
        <Checkbox
          label="Customise Windows (preview)"
          hint="The source VM must be generalised with Sysprep. Several clones get numbered names and consecutive addresses. Not yet tested with a real Windows."
          checked={windows.isOn}
          onChange={isOn => setWindows({ ...windows, isOn })}
        />
      )}
      {windows.isOn && (
        <WindowsFields
          draft={windows}
          onChange={values => setWindows(current => ({ ...current, ...values }))}
          errors={{ ...(windows.password !== '' && windowsErrors), ...windowsRefusals(clone.error) }}
          vmName={name}
          adapters={vm.config.nics.length}
        />
      )}
      <Checkbox label="Start after cloning" checked={start} onChange={setStart} />
    </FormDialog>
  )
}
