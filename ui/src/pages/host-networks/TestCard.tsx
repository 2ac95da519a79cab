import { type FormEvent, useState } from 'react'
import type { HostNetworkTest } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { FormError } from '../../components/FormError.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Notice } from '../../ui/Notice.tsx'

type Props = { networks: readonly { name: string }[] }

function Result({ result: { probes, findings }, networks }: Props & { result: HostNetworkTest }) {
  const general = findings.filter(({ network }) => network === null)
  return (
    <>
      {general.map(({ message }) => (
        <Notice key={message} tone="warn" title={message} />
      ))}
      {networks.map(({ name }) => {
        const own = findings.filter(({ network }) => network === name)
        const arrived = probes.filter(({ network, result }) => network === name && result === 'ok').length
        if (own.length > 0)
          return (
            <Notice key={name} tone="bad" title={`${name} failed the test`}>
              {own.map(({ message }) => (
                <p key={message}>{message}</p>
              ))}
            </Notice>
          )
        return arrived === 0 ? (
          <Notice key={name} tone="warn" title={`${name} was not tested`}>
            There is no second host in it. Enter the address of another machine in its subnet.
          </Notice>
        ) : (
          <Notice key={name} tone="info" title={`${name} passed the test`}>
            Full-size packets arrive on {arrived} {arrived === 1 ? 'path' : 'paths'}.
          </Notice>
        )
      })}
    </>
  )
}

/** Sends full-size packets between all hosts, and shows which links lose them. */
export function TestCard({ networks }: Props) {
  const denied = useDenied('settings:write')
  const [text, setText] = useState('')
  const addresses = text.split(/[\s,;]+/).filter(Boolean)
  const test = useAction({
    title: 'Test the host networks',
    // Portals are often copied with their port.
    run: () =>
      api('POST', '/cluster/host-networks/actions/test', {
        body: { addresses: addresses.map(address => address.replace(/:\d+$/, '')) },
      }),
    quiet: true,
  })
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (denied === null) test.mutate()
  }
  return (
    <Card title="Connectivity test">
      <form onSubmit={submit} className="flex flex-col gap-3">
        <Field
          label="Additional addresses"
          hint="Each host sends full-size packets to all other hosts, and to these addresses, such as the portals of a storage system."
          className="max-w-160"
        >
          <Input mono placeholder="None" value={text} onChange={event => setText(event.target.value)} />
        </Field>
        <Button type="submit" className="self-start" busy={test.isPending} disabledReason={denied}>
          Run test
        </Button>
        <FormError error={test.error} />
        <div role="status" className="flex flex-col gap-2 empty:hidden">
          {test.data && <Result result={test.data} networks={networks} />}
        </div>
      </form>
    </Card>
  )
}
