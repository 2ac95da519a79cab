import { useQuery } from '@tanstack/react-query'
import { useEffect, useRef } from 'react'
import { decodeText } from '../../../../../mgmt/src/core/lib/decode-text.ts'
import { keysIn, readSshKeys } from '../../../../../mgmt/src/model/guest/ssh-key.rules.ts'
import { api } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Field } from '../../../ui/Field.tsx'
import { TextArea } from '../../../ui/Input.tsx'

type Props = { value: string; onChange: (keys: string) => void; error: string | undefined }

/** Public keys: typed, from files, or those stored for this account, which are filled in at the beginning. */
export function SshKeysField({ value, onChange, error }: Props) {
  const input = useRef<HTMLInputElement>(null)
  const remembered = useQuery(queries.sshKeys()).data
  const offered = useRef(value !== '')
  useEffect(() => {
    if (offered.current || remembered === undefined) return
    offered.current = true
    if (remembered.length > 0) onChange(remembered.join('\n'))
  }, [remembered, onChange])
  const { keys } = readSshKeys(value)
  const remember = useAction({
    title: 'Remember the SSH keys',
    run: () => api('PUT', '/account/ssh-keys', { body: { sshKeys: keys } }),
    done: 'SSH keys remembered for your next VMs',
    refresh: [queries.sshKeys().queryKey],
  })
  const add = async (files: readonly File[]) => {
    const contents = await Promise.all(files.map(file => file.slice(0, 65_536).arrayBuffer()))
    const texts = contents.map(content => decodeText(new Uint8Array(content)))
    onChange([...new Set([value, ...texts].flatMap(keysIn))].join('\n'))
  }
  const isNew = remembered !== undefined && keys.length > 0 && keys.join('\n') !== remembered.join('\n')
  return (
    <div className="relative">
      <Field label="SSH keys" error={error} hint="Public keys of OpenSSH or PuTTYgen, one per line.">
        <TextArea
          mono
          rows={2}
          placeholder="ssh-ed25519 AAAA…"
          value={value}
          onChange={event => {
            offered.current = true
            onChange(event.target.value)
          }}
        />
      </Field>
      <div className="absolute -top-0.5 right-0 flex">
        <Button size="sm" variant="ghost" onClick={() => input.current?.click()}>
          Add from file
        </Button>
        {isNew && error === undefined && (
          <Button size="sm" variant="ghost" busy={remember.isPending} onClick={() => remember.mutate()}>
            Remember for next time
          </Button>
        )}
      </div>
      <input
        ref={input}
        type="file"
        multiple
        hidden
        aria-label="SSH key files"
        onChange={event => {
          void add([...(event.target.files ?? [])])
          event.target.value = ''
        }}
      />
    </div>
  )
}
