import { useEffect, useRef, useState } from 'react'

/** Copies `text` to the clipboard. `value` is for the element that shows it. */
export function useCopy(text: string) {
  const value = useRef<HTMLElement>(null)
  const [copied, setCopied] = useState(false)
  useEffect(() => {
    if (!copied) return
    const timer = setTimeout(() => setCopied(false), 1600)
    return () => clearTimeout(timer)
  }, [copied])
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(text)
      setCopied(true)
    } catch {
      // Clipboard access may be denied; the selected text can then be copied manually.
      if (value.current) getSelection()?.selectAllChildren(value.current)
    }
  }
  return { value, copied, copy }
}
