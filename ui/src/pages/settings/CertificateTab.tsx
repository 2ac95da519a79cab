import { useQuery } from '@tanstack/react-query'
import { RotateCw } from 'lucide-react'
import type { Certificate } from '../../../../mgmt/api-types.ts'
import { useDenied, useSession } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { Ago, useNow } from '../../components/Ago.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { CopyText } from '../../ui/CopyText.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { PropertiesTable } from '../../ui/PropertiesTable.tsx'
import { formatDateTime } from '../../util/time.ts'
import { LastChange } from '../hosts/network/NetworkTab.tsx'
import { AcmeCard } from './AcmeCard.tsx'
import { OtherCertificates } from './OtherCertificates.tsx'
import { ReplaceCertificate } from './ReplaceCertificate.tsx'

const SOON_MS = 30 * 86_400_000

/** Shortens IPv6 addresses; returns other names unchanged. */
function shortAddress(name: string): string {
  const bracketed = `https://[${name}]`
  return name.includes(':') && URL.canParse(bracketed) ? new URL(bracketed).hostname.slice(1, -1) : name
}

function Details({ certificate }: { certificate: Certificate }) {
  const left = Date.parse(certificate.validTo) - useNow()
  return (
    <div className="flex flex-col gap-3 py-1">
      {left < SOON_MS && (
        <Notice tone="warn" title={left < 0 ? 'The certificate has expired' : 'The certificate expires soon'}>
          {certificate.selfSigned ? 'Renew it' : 'Replace it below'}; browsers and tools refuse an expired one.
        </Notice>
      )}
      <PropertiesTable
        items={[
          {
            label: 'SHA-256 fingerprint',
            value: <CopyText text={certificate.fingerprint256} label="fingerprint" wrap evident />,
          },
          { label: 'Subject', value: certificate.subject || 'None: see the alternative names' },
          {
            label: 'Issuer',
            value: certificate.selfSigned ? `${certificate.issuer} (self-signed)` : certificate.issuer,
          },
          { label: 'Names', value: certificate.subjectAltNames.map(shortAddress).join(', ') },
          { label: 'Valid from', value: formatDateTime(certificate.validFrom) },
          {
            label: 'Valid until',
            value: (
              <>
                {formatDateTime(certificate.validTo)} (<Ago at={certificate.validTo} />)
              </>
            ),
          },
        ]}
      />
    </div>
  )
}

/** The current TLS certificate, to compare and replace. */
export function CertificateTab() {
  const denied = useDenied('settings:write')
  const hostName = useSession()?.hostName
  const certificate = useQuery(queries.certificate())
  const hostId = useQuery(queries.cluster()).data?.hostId
  const last = useQuery(queries.changes()).data?.find(each => each.hostId === hostId && each.kind === 'certificate')
  const renew = useAction({
    title: 'Renew the certificate',
    run: () => api('POST', '/certificate/actions/renew', { body: {} }),
    refresh: [['hosts'], ['settings', 'one', 'certificate']],
  })
  const askToConfirm = async () => {
    const message =
      'The host creates a new key and a self-signed certificate. The current certificate is restored unless you confirm the change. Browsers warn again, and tools that pin the current certificate need the new one.'
    if (await confirm({ title: 'Renew the certificate?', message, action: 'Renew', danger: false })) renew.mutate()
  }
  return (
    <div className="flex max-w-180 flex-col gap-4 px-5 py-4">
      <OtherCertificates />
      {last && <LastChange change={last} />}
      <Card
        title={`TLS certificate of ${hostName}`}
        actions={
          <Button
            icon={<RotateCw />}
            disabledReason={denied}
            busy={renew.isPending}
            onClick={() => void askToConfirm()}
          >
            Renew
          </Button>
        }
      >
        <QueryState query={certificate} what="the certificate">
          {data => <Details certificate={data} />}
        </QueryState>
      </Card>
      <AcmeCard />
      {certificate.data && <ReplaceCertificate current={certificate.data} />}
    </div>
  )
}
