// The field on the front page passes pasted text to the playground, which decodes it.
{
  const form = document.querySelector('[data-paste]');
  if (form) {
    const field = form.querySelector('textarea');
    const decode = async () => {
      const text = field.value.trim();
      if (text) location.href = `${kscope.root}play/index.html${await kscope.share.write({text})}`;
    };
    form.addEventListener('submit', e => {
      e.preventDefault();
      decode();
    });
    field.addEventListener('paste', () => setTimeout(decode)); // after the text is in the field
    field.addEventListener('keydown', e => {
      if (e.key !== 'Enter' || e.shiftKey) return;
      e.preventDefault();
      decode();
    });
  }
}
