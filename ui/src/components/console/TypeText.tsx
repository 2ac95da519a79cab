import { type Ref, useEffect, useState } from 'react'
import { Button } from '../../ui/Button.tsx'
import { Field } from '../../ui/Field.tsx'
import { TextArea } from '../../ui/Input.tsx'
import { ProgressBar } from '../../ui/ProgressBar.tsx'
import { Select } from '../../ui/Select.tsx'
import { type Keyboard, pressStroke, strokesOf } from './key-strokes.ts'
import { KEYBOARDS, type KeyboardName } from './keyboards.ts'

/** A guest's keyboard buffer holds 16 bytes; at this pace nothing is lost, even under emulation. */
const STROKE_MS = 24

const LAYOUTS = (Object.keys(KEYBOARDS) as KeyboardName[]).map(value => ({ value, label: KEYBOARDS[value].label }))
const STORAGE_KEY = 'guest-keyboard'
const rememberedKeyboard = (): KeyboardName =>
  LAYOUTS.find(({ value }) => value === localStorage.getItem(STORAGE_KEY))?.value ?? 'us'

export type GuestInput = Keyboard & { clipboardPasteFrom(text: string): void }

type Props = {
  /** Null while the screen is not connected. */
  input: GuestInput | null
  clipboard: 'shared' | 'after-restart' | 'off'
  field: Ref<HTMLTextAreaElement>
}

/** Types text as key strokes. Works without guest agent, for example at a boot prompt or a login form. */
export function TypeText({ input, clipboard, field }: Props) {
  const [text, setText] = useState('')
  const [done, setDone] = useState<number | null>(null)
  const [keyboard, setKeyboard] = useState(rememberedKeyboard)
  const { strokes, unknown } = strokesOf(text, keyboard)

  // biome-ignore lint/correctness/useExhaustiveDependencies: the text cannot change while it is typed
  useEffect(() => {
    if (done === null) return
    const stroke = strokes[done]
    // The text may be a password, so it does not stay on display.
    if (!stroke) setText('')
    if (!stroke || !input) return setDone(null)
    pressStroke(input, stroke)
    const timer = setTimeout(() => setDone(done + 1), STROKE_MS)
    return () => clearTimeout(timer)
  }, [done])

  const reason = input === null ? 'The console is not connected' : text === '' ? 'Enter a text first' : null
  const copy = () => {
    input?.clipboardPasteFrom(text)
    setText('')
  }
  const error =
    unknown.length > 0
      ? `This keyboard layout has no key for ${unknown.slice(0, 5).join(' ')}${unknown.length > 5 ? ' …' : ''}. ` +
        'Remove it from the text.'
      : undefined
  return (
    <div className="flex flex-col gap-2">
      <Field label="Text to type" error={error}>
        <TextArea
          ref={field}
          mono
          rows={2}
          value={text}
          readOnly={done !== null}
          onChange={event => setText(event.target.value)}
        />
      </Field>
      <Field label="Guest keyboard layout">
        <Select
          options={LAYOUTS}
          value={keyboard}
          disabled={done !== null}
          onChange={name => {
            setKeyboard(name)
            localStorage.setItem(STORAGE_KEY, name)
          }}
        />
      </Field>
      {done !== null && <ProgressBar label="Typing" value={done / strokes.length} />}
      {done === null ? (
        <Button disabledReason={reason ?? (error && 'Some characters cannot be typed')} onClick={() => setDone(0)}>
          Type text
        </Button>
      ) : (
        <Button onClick={() => setDone(null)}>Stop typing</Button>
      )}
      {clipboard !== 'off' && (
        <Button
          disabledReason={clipboard === 'shared' ? reason : 'Clipboard sharing takes effect when the VM restarts'}
          onClick={copy}
        >
          Copy to guest clipboard
        </Button>
      )}
    </div>
  )
}
