import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Router } from '../../../../mgmt/api-types.ts'
import { ETHERNET_MTU, gatewayMtu } from '../../../../mgmt/src/network/overlay/mtu.rules.ts'
import type { Tagged } from '../../api/client.ts'
import { fieldErrors } from '../../api/errors.ts'
import { queries } from '../../api/queries.ts'
import { routerQueries } from '../../api/router-queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { TextLink, useNavigateTo } from '../../components/Link.tsx'
import { useAction } from '../../components/useAction.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Select } from '../../ui/Select.tsx'
import { paths } from '../../util/paths.ts'
import { byName } from '../../util/sort.ts'
import { segmentOf } from '../networks/network-view.ts'
import { routerApi } from './router-api.ts'
import { UplinkAddresses } from './UplinkAddresses.tsx'

const NONE = 'none'

/** Creates a router, or changes its networks and its uplink. */
export function RouterDialog({ existing, onClose }: { existing?: Tagged<Router>; onClose: () => void }) {
  // Saving fails when the router has changed since the dialog was opened.
  const [before] = useState(existing)
  const [name, setName] = useState(before?.name ?? '')
  const [description, setDescription] = useState(before?.config.description ?? '')
  const [networkIds, setNetworkIds] = useState(before?.config.networkIds ?? [])
  const [uplink, setUplink] = useState(before?.config.uplink ?? { networkId: NONE, address: '', gateway: '' })
  const [hostId, setHostId] = useState(before?.config.preferredHostId ?? NONE)
  const networks = useQuery(queries.networks()).data?.toSorted(byName) ?? []
  const hosts = (useQuery(queries.hosts()).data ?? []).filter(({ state }) => state.role !== 'witness').sort(byName)
  const others = (useQuery(routerQueries.all()).data ?? []).filter(({ id }) => id !== before?.id)
  const go = useNavigateTo()

  const taken = others.flatMap(({ config }) => config.networkIds)
  const overlays = networks.filter(({ id, config }) => config.type === 'overlay' && !taken.includes(id))
  const uplinks = networks
    .filter(({ config }) => config.type === 'bridged' && config.trunk === undefined)
    .map(network => ({ value: network.id, label: `${network.name} (${segmentOf(network)})` }))
  const hasUplink = uplink.networkId !== NONE
  const mtu = gatewayMtu(
    overlays.flatMap(({ id, config }) => (config.type === 'overlay' && networkIds.includes(id) ? { config } : [])),
  )
  const mtuHint =
    mtu < ETHERNET_MTU
      ? `It drops inbound UDP packets over ${mtu} bytes, the MTU of the networks. For IKE, RADIUS or SIP, use networks with an MTU of ${ETHERNET_MTU}.`
      : undefined
  const settings = {
    name: name.trim(),
    description,
    networkIds,
    uplink: hasUplink ? uplink : null,
    preferredHostId: hasUplink && hostId !== NONE ? hostId : null,
  }
  const save = useAction({
    title: 'Save the router',
    run: () => (before ? routerApi.update(before, settings) : routerApi.create(settings)),
    done: router => `${router.name} ${before ? 'saved' : 'created'}`,
    refresh: [['routers']],
    onSuccess: router => (before ? onClose() : go(paths.router(router.id))),
    quiet: true,
  })
  const errors = fieldErrors(save.error)
  return (
    <FormDialog
      title={before ? `Edit ${before.name}` : 'Create router'}
      action={before ? 'Save' : 'Create'}
      reason={settings.name === '' ? 'Enter a name' : networkIds.length === 0 ? 'Choose a network' : null}
      submit={save}
      onClose={onClose}
    >
      <Field label="Name" required error={errors.name}>
        <Input value={name} onChange={event => setName(event.target.value)} />
      </Field>
      <Field label="Description" error={errors.description}>
        <Input value={description} onChange={event => setDescription(event.target.value)} />
      </Field>
      <fieldset className="flex flex-col gap-2">
        <legend className="mb-1.5 font-medium">Overlay networks</legend>
        {overlays.map(({ id, ...network }) => (
          <Checkbox
            key={id}
            label={`${network.name} (${segmentOf(network)})`}
            checked={networkIds.includes(id)}
            onChange={isOn => setNetworkIds(isOn ? [...networkIds, id] : networkIds.filter(each => each !== id))}
          />
        ))}
        {overlays.length > 0 ? (
          <p className="text-xs text-ink-3">Their VMs can reach each other, as far as their security groups allow.</p>
        ) : (
          <p className="text-ink-2">
            There is none without a router. Create one under <TextLink href={paths.networks()}>Networks</TextLink>.
          </p>
        )}
      </fieldset>
      <Field
        label="Uplink network"
        hint={hasUplink ? mtuHint : 'Without one, VMs connect out through their hosts, and nothing can connect in.'}
        error={errors.uplink ?? errors['uplink.networkId']}
      >
        <Select
          options={[{ value: NONE, label: 'None' }, ...uplinks]}
          value={uplink.networkId}
          onChange={networkId => setUplink({ ...uplink, networkId })}
        />
      </Field>
      {hasUplink && <UplinkAddresses uplink={uplink} errors={errors} onChange={setUplink} />}
      {hasUplink && hosts.length > 1 && (
        <Field label="Preferred host" hint="Carries the uplink whenever it can." error={errors.preferredHostId}>
          <Select
            options={[
              { value: NONE, label: 'Automatic' },
              ...hosts.map(host => ({ value: host.id, label: host.name })),
            ]}
            value={hostId}
            onChange={setHostId}
          />
        </Field>
      )}
    </FormDialog>
  )
}
