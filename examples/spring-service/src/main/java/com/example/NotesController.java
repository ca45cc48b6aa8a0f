package com.example;

import com.example.Notes.Find;
import com.example.Notes.Note;
import com.example.Notes.Save;
import dev.pando.service.ServiceClient;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Serves notes that are replicated to all instances. Every instance returns the latest version. */
@RestController
@RequestMapping("/notes/{name}")
class NotesController {
    private final ServiceClient notes;

    NotesController(ServiceClient notes) {
        this.notes = notes;
    }

    @PutMapping
    void put(@PathVariable String name, @RequestBody String text) {
        notes.submit(new Save(name, text));
    }

    @GetMapping(produces = "text/plain")
    ResponseEntity<String> get(@PathVariable String name) {
        return ResponseEntity.of(notes.read(new Find(name)).map(Note::text));
    }
}
