import { Check, Copy } from 'lucide-react'
import { Button } from './Button.tsx'
import { useCopy } from './useCopy.ts'

/** Commands or a file, with a button that copies them. `label` names them for screen readers. */
export function CodeBlock({ text, label }: { text: string; label: string }) {
  const { value, copied, copy } = useCopy(text)
  return (
    <div className="flex items-start gap-3 rounded-sm bg-sunken p-3">
      <pre className="min-w-0 flex-1 self-center font-mono text-xs whitespace-pre-wrap wrap-anywhere">
        <code ref={value}>{text}</code>
      </pre>
      <Button
        size="sm"
        icon={copied ? <Check className="text-ok" /> : <Copy />}
        aria-label={`Copy ${label}`}
        onClick={() => void copy()}
      >
        Copy
      </Button>
      <span role="status" className="sr-only">
        {copied ? 'Copied' : ''}
      </span>
    </div>
  )
}
