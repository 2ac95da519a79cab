import { X } from 'lucide-react'
import { type ClipboardEvent, type KeyboardEvent, useState } from 'react'
import { parseTags, TAG_SEPARATOR, uniqueTags } from '../../../../mgmt/src/model/vms/tags.rules.ts'
import { useFieldProps } from '../../ui/Field.tsx'
import { tagsProblem } from './create/validate.ts'

type Props = { value: readonly string[]; onChange: (tags: readonly string[]) => void }

const NOTHING_TYPED = { text: '', isAdded: false }

/**
 * Tags as chips: Enter or a separator ends one, and Backspace in the empty field removes the last one.
 * The tag that is being typed is already part of the value, so that the form can be saved at once. It stays
 * text when the field is left, because a chip could add a line, and move the button from under the pointer.
 */
export function TagInput({ value, onChange }: Props) {
  const [typed, setTyped] = useState(NOTHING_TYPED)
  // The form may have discarded the value since.
  const { text, isAdded } = typed.isAdded && value.at(-1) !== typed.text.trim() ? NOTHING_TYPED : typed
  const field = useFieldProps()
  const chips = isAdded ? value.slice(0, -1) : value
  const problem = field['aria-invalid'] ? undefined : tagsProblem(value)
  const enter = (entered: string, rest = entered.split(TAG_SEPARATOR).at(-1) ?? '') => {
    const ended = uniqueTags([...chips, ...parseTags(entered.slice(0, entered.length - rest.length))])
    const tags = uniqueTags([...ended, rest])
    setTyped({ text: rest.trimStart(), isAdded: tags.length > ended.length })
    onChange(tags)
  }
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === 'Enter' && text !== '') {
      event.preventDefault()
      setTyped(NOTHING_TYPED)
    } else if (event.key === 'Backspace' && text === '') onChange(value.slice(0, -1))
  }
  // The browser would turn the line breaks of a list into spaces.
  const onPaste = (event: ClipboardEvent<HTMLInputElement>) => {
    const pasted = event.clipboardData.getData('text')
    if (!TAG_SEPARATOR.test(pasted)) return
    event.preventDefault()
    const { selectionStart, selectionEnd } = event.currentTarget
    enter(text.slice(0, selectionStart ?? 0) + pasted + text.slice(selectionEnd ?? 0), '')
  }
  return (
    <>
      <div className="flex min-h-8 w-full flex-wrap items-center gap-1 rounded-sm border border-line-strong bg-panel px-1.5 py-1 focus-within:border-accent hover:border-field">
        {chips.map(tag => (
          <span
            key={tag}
            className="inline-flex h-5 max-w-full items-center gap-0.5 rounded-xs bg-hover pl-1.5 text-xs"
          >
            <span className="truncate">{tag}</span>
            <button
              type="button"
              aria-label={`Remove tag ${tag}`}
              onClick={() => onChange(value.filter(each => each !== tag))}
              className="flex size-5 shrink-0 items-center justify-center rounded-xs text-ink-3 hover:text-ink"
            >
              <X className="size-3" />
            </button>
          </span>
        ))}
        <input
          {...field}
          value={text}
          onChange={event => enter(event.target.value)}
          onKeyDown={onKeyDown}
          onPaste={onPaste}
          placeholder={value.length === 0 ? 'Add tags, separated by commas' : ''}
          className="h-5.5 w-0 min-w-24 flex-1 bg-transparent px-1 outline-none pointer-coarse:text-lg"
        />
      </div>
      {problem && (
        <p role="alert" className="text-xs text-bad">
          {problem}
        </p>
      )}
    </>
  )
}
