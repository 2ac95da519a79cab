import { useQuery } from '@tanstack/react-query'
import { useMemo, useState } from 'react'
import { deriveCommands } from '../../../../automation/commands/derive.ts'
import type { ApiDocument } from '../../../../automation/commands/openapi.ts'
import { type ApiRequest, snippetsOf } from '../../../../automation/commands/snippets.ts'
import { terraformSnippet } from '../../../../automation/terraform/snippet.ts'
import { documentQuery } from '../../api/document-query.ts'
import { CodeBlock } from '../../ui/CodeBlock.tsx'
import { Modal } from '../../ui/Modal.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { Spinner } from '../../ui/Spinner.tsx'
import { Tabs } from '../../ui/Tabs.tsx'
import { browserHref, visitedSite } from '../../util/visited-site.ts'
import { QueryState } from '../QueryState.tsx'

const FORMATS = [
  { id: 'lqx', label: 'lqx', hint: 'To install lqx and log in, see Account → Automation.' },
  { id: 'terraform', label: 'Terraform', hint: 'To set up the provider, see Account → Automation.' },
  {
    id: 'curl',
    label: 'curl',
    hint: 'Set LQX_TOKEN to an API token. For a self-signed host, export CURL_CA_BUNDLE with the path of its certificate.',
  },
] as const

function Formats({ document, requests }: { document: ApiDocument; requests: ApiRequest[] }) {
  const [format, setFormat] = useState('lqx')
  const snippets = useMemo(() => {
    const specs = deriveCommands(document)
    return requests
      .map(request => snippetsOf(specs, request, location.origin, visitedSite))
      .map(each => ({ ...each, terraform: terraformSnippet(document, each.redacted) }))
  }, [document, requests])
  const tabs = FORMATS.map(({ id, label, hint }) => {
    const texts = snippets.map(each => each[id])
    const content = texts.includes(undefined) ? (
      <Notice key={id} tone="info">
        This request has no Terraform resource of its own. Use lqx or curl.
      </Notice>
    ) : (
      <>
        <CodeBlock label={label} text={texts.join('\n')} />
        {snippets.some(each => each.hasSecrets) && (
          <Notice tone="info">
            Secrets are not copied. Supply them in place of the files, variables or placeholders above.
          </Notice>
        )}
        {id === 'terraform' && visitedSite && (
          <Notice tone="info">
            For this site, set the URL of the provider to {location.origin + browserHref('/')}.
          </Notice>
        )}
        <p className="text-pretty text-ink-2">{hint}</p>
      </>
    )
    return { id, label, content: <div className="flex flex-col gap-3 px-5 pt-4">{content}</div> }
  })
  return (
    <div className="-mx-5">
      <Tabs label="Format" tabs={tabs} value={format} onChange={setFormat} />
    </div>
  )
}

export function CopyAsDialog({ requests, onClose }: { requests: ApiRequest[]; onClose: () => void }) {
  const query = useQuery(documentQuery)
  return (
    <Modal
      open
      size="lg"
      title="Copy as"
      description="What this form would do. Nothing has been changed."
      onClose={onClose}
    >
      <QueryState query={query} what="the description of the API" loading={<Spinner />}>
        {document => <Formats document={document} requests={requests} />}
      </QueryState>
    </Modal>
  )
}
