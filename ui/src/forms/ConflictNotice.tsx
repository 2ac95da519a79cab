import { type QueryClient, useQueryClient } from '@tanstack/react-query'
import { Button } from '../ui/Button.tsx'
import { Notice } from '../ui/Notice.tsx'
import { type Conflict, isRecord } from './merge.ts'

/** Saving would have replaced values that the user has not seen. */
export class EditConflict extends Error {
  readonly conflicts: readonly Conflict[]
  /** Puts the other values into the form, which keeps the rest of its input. */
  readonly takeTheirs: () => void

  constructor(conflicts: readonly Conflict[], takeTheirs: () => void) {
    super('This was changed in the meantime')
    this.conflicts = conflicts
    this.takeTheirs = takeTheirs
  }
}

const SECRET = /password|secret|(hmac|preshared|^)key$/i
const ID = /^[\da-f]{8}-[\da-f-]{27}$/

/** "DNS servers" for `dnsServers`, and "Network" for `networkId`. */
const labelOf = (key: string) =>
  key
    .replace(/Id(?=s?$)|^is(?=[A-Z])|[MG]iB.*/, '')
    .replace(/\B[A-Z]/g, letter => ` ${letter.toLowerCase()}`)
    .replace(/\b(ca|cpu|dhcp|dn|dns|iops|mtu|ssh|tpm|url|vlan|vm)(?=s?\b)|^./g, word => word.toUpperCase())

/** The name that belongs to an id. A form has loaded the lists that it offers. */
function nameOf(client: QueryClient, id: string): string {
  const items = client.getQueriesData({}).flatMap(([, data]) => (Array.isArray(data) ? data : []))
  return items.find(item => item?.id === id)?.name ?? id
}

function show(client: QueryClient, value: unknown): string {
  if (typeof value === 'boolean') return value ? 'on' : 'off'
  if (Array.isArray(value)) return value.map(item => show(client, item)).join(', ')
  if (isRecord(value))
    return Object.entries(value)
      .flatMap(([key, item]) => (key === 'id' || SECRET.test(key) ? [] : show(client, item)))
      .join(' ')
  const text = String(value ?? '')
  return ID.test(text) ? nameOf(client, text) : text
}

/** Shows both values of each field that someone else has changed too. */
export function ConflictNotice({ conflict }: { conflict: EditConflict }) {
  const client = useQueryClient()
  const rowOf = ({ path, mine, theirs }: Conflict) => {
    const quoted = (value: unknown) => {
      const text = path.some(key => SECRET.test(key)) ? '•••' : show(client, value)
      return text === '' ? 'empty' : `“${text}”`
    }
    return (
      <li key={path.join()} className="wrap-anywhere">
        <span className="font-medium text-ink">
          {path.map(key => (ID.test(key) ? nameOf(client, key) : labelOf(key))).join(', ')}
        </span>
        : now {quoted(theirs)}, yours is {quoted(mine)}
      </li>
    )
  }
  return (
    <div role="alert">
      <Notice
        tone="warn"
        title={conflict.message}
        actions={
          <Button size="sm" onClick={conflict.takeTheirs}>
            Use theirs
          </Button>
        }
      >
        <ul>{conflict.conflicts.map(rowOf)}</ul>
        Nothing was saved. Save again to use yours.
      </Notice>
    </div>
  )
}
