import { Lock } from 'lucide-react'

/** Next to the name of an encrypted pool or volume. */
export function EncryptedMark() {
  return (
    <span title="Encrypted" className="shrink-0 text-ink-3">
      <Lock aria-hidden className="size-3.5" />
      <span className="sr-only">Encrypted</span>
    </span>
  )
}
