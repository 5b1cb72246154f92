package io.distributedlock.sample.lab;

import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

/** The laboratory's HTTP API. The effect of a POST is sent to all visitors as an event. */
@RestController
@RequestMapping("/lab")
class LabController {

    private final Laboratory laboratory;

    LabController(Laboratory laboratory) {
        this.laboratory = laboratory;
    }

    @GetMapping("/events")
    SseEmitter events() {
        return laboratory.visit();
    }

    @PostMapping("/instances")
    @ResponseStatus(HttpStatus.ACCEPTED)
    void add() {
        laboratory.add();
    }

    /** @param id an instance, or {@code holder} for the current or next holder of the lock */
    @PostMapping("/instances/{id}/{action}")
    @ResponseStatus(HttpStatus.ACCEPTED)
    void act(@PathVariable String id, @PathVariable String action) {
        laboratory.act(id, Action.of(action));
    }

    @PostMapping("/settings")
    @ResponseStatus(HttpStatus.ACCEPTED)
    void change(@RequestBody LabSettings.Change change) {
        laboratory.change(change);
    }
}
