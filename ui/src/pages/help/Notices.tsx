import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import { QueryState } from '../../components/QueryState.tsx'

/** An npm package has its text in the list. That of a Debian package is a file of its own. */
interface Component {
  name: string
  version: string
  licence?: string
  text?: string
}

const IMAGE_ONLY = 'This list is written when the system image is built.'
const LISTS = [
  { file: 'debian', title: 'Debian packages', missing: IMAGE_ONLY },
  { file: 'ceph', title: 'Ceph extension', missing: 'Its packages are listed on hosts that use the extension.' },
  { file: 'service', title: 'Management service, with Node.js', missing: IMAGE_ONLY },
  { file: 'ui', title: 'Web UI, with its fonts', missing: IMAGE_ONLY },
  { file: 'automation', title: 'Command line and Terraform provider', missing: IMAGE_ONLY },
]

/** A file that the build has written; null when this host does not have it. */
const useNoticeFile = (name: string) =>
  useQuery({
    queryKey: ['notices', name],
    queryFn: async ({ signal }) => {
      const response = await fetch(`/notices/${name}`, { signal })
      // The development server responds to every path with the application's page.
      if (response.status === 404 || response.headers.get('content-type')?.includes('html')) return null
      if (!response.ok) throw new Error(`The host responded with ${response.status}.`)
      return await response.text()
    },
  })

/** Renders its content only while it is open, because the content is loaded then. */
function Section({ summary, children }: { summary: ReactNode; children: ReactNode }) {
  const [isOpen, setIsOpen] = useState(false)
  return (
    <details onToggle={event => event.target === event.currentTarget && setIsOpen(event.currentTarget.open)}>
      <summary className="cursor-pointer rounded-sm px-2 py-1.5 hover:bg-hover">{summary}</summary>
      {isOpen && <div className="pb-2 pl-6">{children}</div>}
    </details>
  )
}

function Text({ children }: { children: string }) {
  return <pre className="rounded-md border p-3 font-mono text-xs whitespace-pre-wrap wrap-anywhere">{children}</pre>
}

function CopyrightFile({ name }: { name: string }) {
  return (
    <QueryState query={useNoticeFile(`copyright/${name.replaceAll('+', '_')}.txt`)} what="the copyright file">
      {text => <Text>{text ?? 'The copyright file is missing.'}</Text>}
    </QueryState>
  )
}

function Entry({ name, version, licence, text }: Component) {
  const summary = (
    <>
      {name} <span className="num text-ink-2">{licence === undefined ? version : `${version} · ${licence}`}</span>
    </>
  )
  return <Section summary={summary}>{text === undefined ? <CopyrightFile name={name} /> : <Text>{text}</Text>}</Section>
}

function List({ file, missing }: { file: string; missing: string }) {
  return (
    <QueryState query={useNoticeFile(`${file}.json`)} what="the list">
      {json =>
        json === null ? (
          <p className="text-ink-2">{missing}</p>
        ) : (
          (JSON.parse(json) as Component[]).map(each => <Entry key={`${each.name} ${each.version}`} {...each} />)
        )
      }
    </QueryState>
  )
}

/** The components of this host's version, with their licences. */
export function Notices() {
  return (
    <section aria-label="Components" className="-mt-8 max-w-[76ch] px-3 pb-10">
      {LISTS.map(({ title, ...list }) => (
        <Section key={title} summary={<span className="font-medium">{title}</span>}>
          <List {...list} />
        </Section>
      ))}
    </section>
  )
}
