import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { FoundTargets, Host } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { CopyText } from '../../../ui/CopyText.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { ChapFields, chapIn, type Login, NO_LOGIN } from './ChapFields.tsx'
import { clusterIscsi } from './cluster-iscsi.ts'

type Found = FoundTargets['items'][number]

const WAYS = [
  { value: 'discovery', label: 'Discover targets' },
  { value: 'chap', label: 'Discover targets with CHAP' },
  { value: 'typed', label: 'Enter the target name' },
] as const

function whyNotMutual(login: Login, mutual: Login | undefined): string | null {
  if (mutual === undefined) return null
  if ([login, mutual].some(({ user, password }) => user.trim() === '' || password === ''))
    return 'Enter the users and passwords of both directions'
  return login.password === mutual.password ? 'Use different passwords for the two directions' : null
}

/** Connects a target that a storage system lists, or whose name is entered. */
export function ConnectDialog({ host, onClose }: { host: Host; onClose: () => void }) {
  const hosts = useQuery(clusterIscsi).data?.hosts ?? []
  const [address, setAddress] = useState('')
  const [found, setFound] = useState<Found[]>([])
  const [target, setTarget] = useState('')
  const [portals, setPortals] = useState<readonly string[]>([])
  const [login, setLogin] = useState(NO_LOGIN)
  const [mutual, setMutual] = useState<Login>()
  const [way, setWay] = useState<(typeof WAYS)[number]['value']>('discovery')
  const [discoveryLogin, setDiscoveryLogin] = useState(NO_LOGIN)
  const [typed, setTyped] = useState('')
  const [everywhere, setEverywhere] = useState(true)
  const isForAll = everywhere && hosts.length > 1
  const isTyped = way === 'typed'
  const chosen = isTyped ? undefined : found.find(each => each.target === target)
  const isReady = isTyped || chosen !== undefined
  const wanted = isTyped
    ? { target: typed.trim(), portals: address.split(/[\s;]+|,(?!-?\d+(?:[\s,;]|$))/).filter(Boolean) }
    : { target, portals }

  const choose = (name: string, among = found) => {
    setTarget(name)
    setPortals(among.find(each => each.target === name)?.portals ?? [])
  }
  const discover = useAction({
    title: 'Find targets',
    quiet: true,
    run: () =>
      api('POST', '/hosts/{id}/iscsi/actions/discover', {
        params: { id: host.id },
        body: { address, ...(way === 'chap' && chapIn(discoveryLogin)) },
      }),
    onSuccess: ({ items }) => {
      setFound(items)
      choose(items[0]?.target ?? '', items)
      // Most storage systems have the same credentials for both.
      if (way === 'chap' && login.user === '') setLogin(discoveryLogin)
    },
  })
  const connect = useAction({
    title: 'Connect a target',
    quiet: true,
    run: async () => {
      const body = { ...wanted, portals: [...wanted.portals], ...chapIn(login, mutual) }
      if (isForAll) await api('POST', '/cluster/iscsi/targets', { body })
      else await api('POST', '/hosts/{id}/iscsi/targets', { params: { id: host.id }, body })
    },
    refresh: [['hosts'], ['cluster'], ['tasks']],
    onSuccess: onClose,
  })
  const missing = isTyped ? 'Enter an address and the target name' : 'Select a target and a portal'
  const reason = wanted.portals.length === 0 || wanted.target === '' ? missing : whyNotMutual(login, mutual)
  const startOver = () => {
    setFound([])
    discover.reset()
    connect.reset()
  }
  const noAddress = address.trim() === '' ? 'Enter the address of the storage system' : null
  return (
    <FormDialog
      onClose={onClose}
      title="Connect an iSCSI target"
      description="Its disks are then listed with those of the host. Create a pool on them to store VMs there."
      action={isReady ? 'Connect' : 'Find targets'}
      reason={isReady ? reason : noAddress}
      submit={{ isPending: (isReady ? connect : discover).isPending, error: connect.error ?? discover.error }}
      onSubmit={() => (isReady ? connect.mutate() : discover.mutate())}
    >
      <Field
        label="Storage system"
        hint={`Host name or IP address, with an optional port (default 3260).${isTyped ? ' Separate several portals with spaces.' : ''}`}
      >
        <Input
          value={address}
          onChange={event => {
            setAddress(event.target.value)
            startOver()
          }}
        />
      </Field>
      <Field label="Discovery">
        <Select
          options={WAYS}
          value={way}
          onChange={next => {
            setWay(next)
            startOver()
          }}
        />
      </Field>
      {way === 'chap' && !chosen && (
        <ChapFields label="Discovery" value={discoveryLogin} onChange={setDiscoveryLogin} />
      )}
      {hosts.length > 1 && (
        <div className="text-sm">
          <p>Initiator names that the storage system must allow:</p>
          <ul aria-label="Initiator names" className="mt-1 flex flex-col gap-1 text-ink-2">
            {hosts.map(({ id, name, initiatorName }) => (
              <li key={id}>
                {name}:{' '}
                {initiatorName === null ? (
                  'not responding'
                ) : (
                  <CopyText text={initiatorName} label={`initiator name of ${name}`} />
                )}
              </li>
            ))}
          </ul>
        </div>
      )}
      {discover.isSuccess && found.length === 0 && (
        <p className="text-pretty text-ink-2">
          No targets are offered to this host. Allow the host’s initiator name on the storage system. If it hides its
          targets, choose another method under "Discovery".
        </p>
      )}
      {isTyped && (
        <Field label="Target name" hint="For example iqn.2026-12.example:disks.">
          <Input value={typed} onChange={event => setTyped(event.target.value)} />
        </Field>
      )}
      {chosen && (
        <>
          <Field label="Target">
            <Select
              options={found.map(each => ({ value: each.target, label: each.target }))}
              value={target}
              onChange={name => choose(name)}
            />
          </Field>
          <fieldset className="flex flex-col gap-2">
            <legend className="mb-1 text-sm font-medium">Portals</legend>
            {chosen.portals.map(portal => (
              <Checkbox
                key={portal}
                label={portal}
                checked={portals.includes(portal)}
                onChange={checked =>
                  setPortals(checked ? [...portals, portal] : portals.filter(each => each !== portal))
                }
              />
            ))}
            <p className="text-xs text-ink-3">The disks stay available as long as one of them responds.</p>
          </fieldset>
        </>
      )}
      {isReady && (
        <>
          <ChapFields label="CHAP" hint="Leave empty if the target requires none." value={login} onChange={setLogin} />
          <Checkbox
            label="Mutual CHAP"
            hint="The target must authenticate to the hosts too."
            checked={mutual !== undefined}
            onChange={checked => setMutual(checked ? NO_LOGIN : undefined)}
          />
          {mutual && <ChapFields label="Target" value={mutual} onChange={setMutual} />}
          {hosts.length > 1 && (
            <Checkbox
              label={`Connect all ${hosts.length} hosts`}
              hint="Including hosts that join the cluster later."
              checked={everywhere}
              onChange={setEverywhere}
            />
          )}
        </>
      )}
    </FormDialog>
  )
}
