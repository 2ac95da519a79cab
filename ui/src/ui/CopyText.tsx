import { Check, Copy } from 'lucide-react'
import { Fragment, type ReactNode } from 'react'
import { cx } from '../util/cx.ts'
import { useCopy } from './useCopy.ts'

type Props = {
  text: string
  /** Label for screen readers: "Copy MAC address". */
  label: string
  /** Displayed text, if shorter. */
  shown?: string
  /** Wraps long values instead of truncating them. */
  wrap?: boolean
  /** Always shows the copy icon, where copying is the main purpose. */
  evident?: boolean
}

/** Allows line breaks after the colons of a fingerprint. */
function breakable(text: string): ReactNode {
  return text.split(/(?<=:)/).map((part, index) => (
    // biome-ignore lint/suspicious/noArrayIndexKey: the same pair may occur twice, and parts never move
    <Fragment key={index}>
      {part}
      <wbr />
    </Fragment>
  ))
}

/** A monospaced value that is copied on click. */
export function CopyText({ text, label, shown, wrap = false, evident = false }: Props) {
  const { value, copied, copy } = useCopy(text)
  return (
    <button
      type="button"
      aria-label={`Copy ${label} ${text}`}
      onClick={() => void copy()}
      className="group -mx-1 inline-flex max-w-full items-center gap-1.5 rounded-xs px-1 text-left align-baseline hover:bg-hover"
    >
      <span ref={value} className={cx('font-mono text-xs', wrap ? 'wrap-anywhere' : 'truncate')}>
        {wrap ? breakable(shown ?? text) : (shown ?? text)}
      </span>
      {copied ? (
        <Check className="size-3 shrink-0 text-ok" />
      ) : (
        <Copy
          className={cx(
            'size-3 shrink-0 text-ink-3 group-hover:opacity-100 group-focus-visible:opacity-100 pointer-coarse:opacity-100',
            !evident && 'opacity-0',
          )}
        />
      )}
      <span role="status" className="sr-only">
        {copied ? 'Copied' : ''}
      </span>
    </button>
  )
}
